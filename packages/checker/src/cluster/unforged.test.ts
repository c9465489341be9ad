/** A liar only has the messages of runs without faults. Reports say if that may be too few, and `lies` adds others. */

import { nodeId } from "@quorate/core";
import type { Protocol, Signature } from "@quorate/core";
import { expect, test, vi } from "vitest";
import { prepare } from "../before-search.ts";
import { warningsOf } from "../report/warnings.ts";
import { run } from "../run.ts";
import { simulate } from "../simulation/simulate.ts";
import { cluster } from "./cluster.ts";
import type { Cluster, ClusterOptions } from "./cluster.ts";
import { forgedInTurns, forgedMessages } from "./forged-messages.ts";

interface Ordering extends Signature {
  readonly durable: null;
  readonly volatile: boolean;
  readonly message: { readonly type: "order" | "complaint"; readonly n: number };
}
type Message = Ordering["message"];
type Options = Partial<ClusterOptions<Ordering, Record<never, never>>>;

const send = (to: string, message: Message) => ({ type: "send", to: nodeId(to), message, after: "now" }) as const;

/** Ada sends bob an order for each request. A complaint makes a node give up. Bob answers eve, the liar, with `answer`. */
function ordering(answer: Message | null, options: Options = {}, requests = 1): Cluster {
  const protocol: Protocol<Ordering> = {
    name: "ordering",
    initial: () => null,
    start: () => ({ state: { durable: null, volatile: false }, effects: [] }),
    step(_, state, input) {
      if (input.type === "request") return { state, effects: [send("bob", { type: "order", n: 1 })] };
      if (input.type !== "receive") return { state, effects: [] };
      if (input.message.type === "complaint") return { state: { durable: null, volatile: true }, effects: [] };
      return { state, effects: input.from === "eve" && answer !== null ? [send("eve", answer)] : [] };
    },
  };
  const node = { protocol, config: null };
  return cluster<Ordering, Record<never, never>>({
    nodes: { ada: node, bob: node, eve: node },
    clients: { client: { to: [nodeId("ada")], requests: Array.from({ length: requests }, () => ({ type: "go" })) } },
    faults: { byzantine: ["eve"] },
    always: { goesOn: (s) => s.nodes.every(({ state }) => state?.volatile !== true) },
    ...options,
  });
}

const complaint: Message = { type: "complaint", n: 0 };
const secondOrder: Message = { type: "order", n: 2 };
const warnings = async (subject: Cluster) => warningsOf(await run(subject));

test("a message that only answers a lie is warned of, and as a lie it breaks the protocol", async () => {
  const warning = expect.stringContaining('a correct node sends {type: "complaint", n: 0}, which can\'t be forged');
  expect(await warnings(ordering(complaint))).toEqual([warning]);
  expect((await simulate(ordering(complaint), { runsMax: 5, stepsMax: 5 })).warnings).toEqual([warning]);
  expect((await run(ordering(complaint, { lies: [complaint] }))).verdict).toBe("violated");
});

test.each<[string, Message | null, Options, number]>([
  ["no answer", null, {}, 0],
  ["an answer that can be forged", { type: "order", n: 1 }, {}, 0],
  ["a new value", secondOrder, {}, 1],
  ["a new value, if the spec lists lies", secondOrder, { lies: [] }, 0],
  ["a new type, although the spec lists lies", complaint, { lies: [] }, 1],
])("the number of warnings for %s", async (_, answer, options, count) => {
  expect(await warnings(ordering(answer, options))).toHaveLength(count);
});

test("it is warned of if nothing can be forged, unless something breaks all the same", async () => {
  const warning = expect.stringContaining("no message can be forged");
  expect(await warnings(ordering(null, {}, 0))).toEqual([warning]);
  expect((await simulate(ordering(null, {}, 0), { runsMax: 1 })).warnings).toEqual([warning]);
  expect(await warnings(ordering(null, { always: { never: () => false } }, 0))).toEqual([]);
  expect(await warnings(ordering(null, { lies: [] }, 0))).toEqual([warning]);
  const failing = (): never => {
    throw new Error("A property fails.");
  };
  expect(await warnings(ordering(null, { always: { failing } }, 0))).toEqual([]);
  expect(await warnings(ordering(null, { faults: {} }, 0))).toEqual([]);
});

test.each([
  [3, {}, 0],
  [3_000, {}, 1],
  [3_000, { lies: [] }, 0],
])("with %i requests and %j, there are %i warnings of states that were left", async (requests, options, count) => {
  const subject = ordering(null, options, requests);
  const prepared = await prepare(subject, { started: 0, limits: {}, signal: undefined });
  expect(prepared.warnings).toEqual(Array(count).fill(expect.stringContaining("later ones may be missing")));
});

test.each([
  [3, 1],
  [4, 0],
])("if %i of four states may be expanded, the search for messages is cut %i times", (expandedMax, cuts) => {
  const onCut = vi.fn();
  Array.from(forgedInTurns(ordering(null, {}, 3), undefined, expandedMax, onCut));
  expect(onCut).toHaveBeenCalledTimes(cuts);
});

test("lies are forged beside the other messages", () => {
  const toBob = forgedMessages(ordering(null, { lies: [secondOrder] })).filter(({ to }) => to === "bob");
  expect(toBob.map(({ message }) => message)).toEqual([{ type: "order", n: 1 }, secondOrder]);
});

test("on arbitrary links, a node that sends itself nothing without faults gets only the lies in its own name", () => {
  const subject = ordering(null, { lies: [complaint], faults: {}, network: { links: "arbitrary" } });
  const own = forgedMessages(subject).filter(({ from, to }) => from === "ada" && to === "ada");
  expect(own.map(({ message }) => message)).toEqual([complaint]);
});

test.each([
  [{ lies: [complaint], faults: {} }, "lies only says what may be forged"],
  [{ lies: complaint }, /lies is .* should be a list/],
  [{ lies: ["complaint"] }, /lies\[0\] is .* should be a record/],
  [{ lies: [{ n: 1 }] }, /lies\[0\]\.type/],
  [{ lies: [{ type: "order", n: 0.5 }] }, /lies\[0\] is not plain data/],
])("%j is refused", (options, error) => {
  expect(() => ordering(null, options as Options)).toThrow(error);
});
