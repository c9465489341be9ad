/**
 * Properties of values that a step must not depend on, since messages and disks don't preserve them. Each of these once hid a
 * broken property.
 */

import { nodeId } from "@quorate/core";
import type { Effect, Input, Plain, Protocol, Signature, State } from "@quorate/core";
import { expect, test } from "vitest";
import { cluster } from "../cluster/cluster.ts";
import type { Cluster } from "../cluster/cluster.ts";
import { run } from "../run.ts";
import { failureOf } from "../testing/failure.ts";
import { copyOf, keepCopyByParts, keptCopyOf, withOwnBytes } from "./copy.ts";

type Volatile = { readonly [field: string]: Plain };

const ids = ["judge", "ann", "bob"].map(nodeId);
const toJudge = (message: Signature["message"]): Effect<Signature> => ({
  type: "send",
  to: nodeId("judge"),
  message,
  after: "now",
});

/** Ann and Bob each ask the judge twice, in any order; `hear` is the judge's answer to a request. */
function judging(
  hear: (known: Volatile, input: Input<Signature>) => Volatile,
  below: (known: Volatile) => boolean,
): Cluster {
  const protocol: Protocol<Signature> = {
    name: "judging",
    initial: () => null,
    start: (config) => ({
      state: { durable: null, volatile: {} },
      effects: config === "judge" ? [] : [toJudge({ type: "ask", by: { name: config as string, rank: 1 } })],
    }),
    step: (_config, state: State<Signature>, input) =>
      input.type === "receive"
        ? { state: { durable: null, volatile: hear(state.volatile as Volatile, input) }, effects: [] }
        : { state, effects: [] },
  };
  return cluster<Signature, Record<string, never>>({
    nodes: Object.fromEntries(ids.map((id) => [id, { protocol, config: id }])),
    network: { duplication: 1 },
    always: { below: (s) => below(s.node("judge").state?.volatile as Volatile) },
  });
}

const askedBy = (input: Input<Signature>): { readonly name: string } =>
  (input as unknown as { readonly message: { readonly by: { readonly name: string } } }).message.by;
const listOf = ({ asked = [] }: Volatile): readonly Plain[] => asked as readonly Plain[];

test.each<[string, Parameters<typeof judging>[0], RegExp]>([
  [
    "that searches for a record by identity",
    (known, input) =>
      listOf(known).includes(askedBy(input)) ? known : { asked: [...listOf(known), askedBy(input)].slice(0, 3) },
    /judging\.step of node judge is not pure: it compares records or lists by identity .*isEqual/,
  ],
  [
    "that depends on the order of fields, which is that of arrival",
    (known, input) => {
      const [first, second] = Object.keys(known);
      return first === undefined || second === undefined
        ? { ...known, [askedBy(input).name]: true }
        : { winner: first };
    },
    /judging\.step of node judge is not pure: its result depends on the order of a record's fields/,
  ],
  [
    "that changes its state in place, as code that is not in strict mode can without an error",
    (known) => {
      Reflect.set(known, "count", 1);
      return known;
    },
    /judging\.step of node judge is not pure: it changes its input in place: .*{"count":1}/,
  ],
])("a step %s ends the run", async (_, hear, message) => {
  expect(failureOf(await run(judging(hear, () => true))).message).toMatch(message);
});

test("a step may depend on the order of fields if all equal records have the same one", async () => {
  const hear = (known: Volatile, input: Input<Signature>): Volatile => ({
    asked: [...new Set([...listOf(known).map(String), JSON.stringify(askedBy(input))])].sort((a, b) =>
      a < b ? -1 : 1,
    ),
  });
  expect((await run(judging(hear, (known) => listOf(known).length < 3))).verdict).toBe("holds");
});

test("reusing a byte string does not change stored states", async () => {
  const scratch = new Uint8Array(1);
  const hear = ({ count = new Uint8Array(1) }: Volatile): Volatile => {
    scratch[0] = ((count as Uint8Array)[0] as number) + 1;
    return { count: scratch };
  };
  const countOf = ({ count }: Volatile): number => (count as Uint8Array | undefined)?.[0] ?? 0;
  expect((await run(judging(hear, (known) => countOf(known) <= 3))).verdict).toBe("holds");
  const broken = await run(judging(hear, (known) => countOf(known) < 3));
  expect(broken.properties[0]?.trace).toHaveLength(4);
});

test("a copy is equal, shares nothing, and has its fields in the other order", () => {
  const bytes = Buffer.from([1, 2]);
  const value = Object.freeze({ b: [1, { d: null, c: bytes }], a: "x" });
  const copy = copyOf(value);
  expect(copy).toEqual(value);
  expect(JSON.stringify(copy)).toBe('{"a":"x","b":[1,{"c":{"type":"Buffer","data":[1,2]},"d":null}]}');
  expect(JSON.stringify(copyOf(value, "same"))).toBe(JSON.stringify(value));
  (copy.b[1] as { c: Buffer }).c.fill(9);
  expect([...bytes]).toEqual([1, 2]);
  const map = new Map();
  expect(copyOf({ map }).map).toBe(map);
});

test("byte strings are copied once", () => {
  const bytes = Uint8Array.of(1);
  const value = { other: { n: 1 }, list: [bytes] };
  const own = withOwnBytes(value);
  bytes[0] = 2;
  expect(own).toEqual({ other: { n: 1 }, list: [Uint8Array.of(1)] });
  expect(own.other).toBe(value.other);
  expect(withOwnBytes(own)).toBe(own);
});

test("copies of records share the copies of equal parts, but no copy has an object twice", () => {
  const disk = Object.freeze({ term: 1 });
  const state = Object.freeze({ durable: disk });
  const events = ["start", "persist"].map((type) => Object.freeze({ type, state, disk }));
  events.forEach(keepCopyByParts);
  const [first, second] = events.map(keptCopyOf) as [(typeof events)[0], (typeof events)[0]];
  expect([first, second]).toEqual(events);
  expect(Object.keys(first)).toEqual(["disk", "state", "type"]);
  expect(second.state).toBe(first.state);
  expect(new Set([disk, first.disk, first.state.durable]).size).toBe(3);
});

test("a list among the parts of a record is copied too", () => {
  const event = Object.freeze({ effects: [{ type: "output" }] });
  keepCopyByParts(event);
  expect((keptCopyOf(event) as typeof event).effects[0]).not.toBe(event.effects[0]);
});
