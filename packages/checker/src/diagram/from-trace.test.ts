import type { Plain } from "@quorate/core";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import type { Cluster, Network } from "../cluster/cluster.ts";
import type { StateDescription } from "../engine/system.ts";
import { functionOf, model, setOf } from "../model/model.ts";
import { run } from "../run.ts";
import { systemOf } from "../subject.ts";
import { assertUntilEnough } from "../testing/enough.ts";
import { randomCluster } from "../testing/random-cluster.ts";
import { traceText } from "../trace/text.ts";
import { enter, successorsOf } from "../trace/trace.ts";
import type { Trace, TraceStep } from "../trace/trace.ts";
import type { Diagram } from "./diagram.ts";
import { diagramOf } from "./from-trace.ts";
import { layoutOf } from "./layout.ts";
import { drawPanel } from "./panel.ts";

/** The path that takes the successors with these numbers. */
function walk(subject: Cluster, choices: readonly number[]): Trace {
  const system = systemOf(subject);
  const trace: TraceStep[] = [];
  for (const choice of [0, ...choices]) {
    const isFirst = trace.length === 0;
    const successors = successorsOf(system, isFirst);
    const found = successors[choice % successors.length];
    if (found === undefined) break;
    const action = isFirst ? null : system.describeAction(found.action, found.detail);
    trace.push({ action, state: system.describeState(found) });
    enter(system, found);
  }
  return trace;
}

/** The cards of a diagram, each with its step and lane. */
function cardTexts({ steps, lanes }: Diagram): readonly string[] {
  return steps.flatMap(({ cards, band }, step) => [
    ...(band === null ? [] : [`${step + 1} ${band}`]),
    ...cards.map(({ lane, kind, title, lines }) => {
      const changes = lines.map((line) => line.join(" ")).join("; ");
      return `${step + 1} ${lanes[lane]?.name}: ${kind} ${title}${changes === "" ? "" : ` (${changes})`}`;
    }),
  ]);
}

const ping = { from: "a", to: "b", message: { type: "ping", n: 1 } };

/** A node with an asynchronous disk. */
function node(seen: number, disk = seen): Plain {
  return { durable: { seen }, volatile: { isAwake: true }, ...(disk === seen ? {} : { disk: { seen: disk } }) };
}

function state(
  a: Plain,
  b: Plain,
  network: readonly Plain[],
  others: { readonly [name: string]: Plain } = {},
): StateDescription {
  return { nodes: { a, b }, network, requestsMade: { client: 1, idle: 0 }, side: null, ...others };
}

/** Every event that a cluster has, except those that look the same. */
const everything: Trace = [
  { action: null, state: state(node(0), node(0), []) },
  {
    action: { name: "request go", details: { client: "client", node: "a", request: { type: "go" } } },
    state: state(node(0), node(0), [ping, ping, ping]),
  },
  { action: { name: "duplicate ping", details: ping }, state: state(node(0), node(1, 0), [ping, ping, ping]) },
  { action: { name: "lose ping", details: ping }, state: state(node(0), node(1, 0), [ping, ping]) },
  { action: { name: "persist", details: { node: "b" } }, state: state(node(0), node(1), [ping, ping]) },
  { action: { name: "deliver ping", details: ping }, state: state(node(0), node(2, 1), [ping]) },
  {
    action: { name: "crash", details: { node: "b" } },
    state: state(node(0), { status: "down", disk: { seen: 1 } }, [ping]),
  },
  {
    action: { name: "partition", details: { side: ["a"] } },
    state: state(node(0), { status: "down", disk: { seen: 1 } }, [ping], { side: ["a"] }),
  },
  { action: { name: "restart", details: { node: "b" } }, state: state(node(0), node(0), [ping], { side: ["a"] }) },
  { action: { name: "timeout wake", details: { node: "a" } }, state: state(node(3), node(0), [ping], { side: ["a"] }) },
  { action: { name: "heal", details: {} }, state: state(node(3), node(0), [ping]) },
];

test("every event of a cluster is drawn at its node, with the fields that it changed there", () => {
  const { lanes, spans, ...diagram } = diagramOf(everything);
  expect(lanes.map(({ name, kind }) => `${kind} ${name}`)).toEqual(["client client", "node a", "node b"]);
  expect(cardTexts({ ...diagram, lanes, spans })).toEqual([
    "2 a: request go",
    "3 b: duplicate ping (seen 0 → 1)",
    "4 b: lost ping",
    "5 b: write disk write (seen 0 → 1)",
    "6 b: message ping (seen 1 → 2)",
    "7 b: crash crash (seen 2 → 1)",
    "8 partition: a | b",
    "9 b: restart restart (seen 1 → 0)",
    "10 a: timeout wake (seen 0 → 3)",
    "11 the partition heals",
  ]);
  expect(spans).toEqual([
    { kind: "apart", lane: 1, first: 7, last: 9 },
    { kind: "down", lane: 2, first: 6, last: 7 },
  ]);
});

test("each message has an arrow from its sending to its delivery or loss, and a duplicate has its own", () => {
  const { arrows } = diagramOf(everything);
  const texts = arrows.map(({ from, to, label, sent, arrived, isLost, isCopy }) =>
    [
      `${from}-${to} ${label}`,
      sent + 1,
      arrived === null ? "in flight" : arrived + 1,
      isLost ? "lost" : "",
      isCopy ? "copy" : "",
    ]
      .join(" ")
      .trim(),
  );
  expect(texts).toEqual([
    "0-1 go 2 2",
    "1-2 ping {n: 1} 2 3  copy",
    "1-2 ping {n: 1} 2 4 lost",
    "1-2 ping {n: 1} 2 6",
    "1-2 ping {n: 1} 2 in flight",
  ]);
});

test.each(["down", "stopped"])("a message that reaches a node that is %s is shown as lost", (status) => {
  const crashed = { status, disk: { seen: 0 } };
  const trace: Trace = [
    { action: null, state: state(node(0), crashed, [ping]) },
    { action: { name: "deliver ping", details: ping }, state: state(node(0), crashed, []) },
  ];
  const diagram = diagramOf(trace);
  const title = `deliver ping a -> b {n: 1} (lost: b is ${status})`;
  expect(cardTexts(diagram)).toEqual(["2 b: lost ping"]);
  expect(diagram.arrows).toMatchObject([{ arrived: 1, isLost: true }]);
  expect(diagram.steps[1]?.title).toBe(title);
  expect(traceText(trace)).toContain(`2. ${title}\n`);
});

test("a message that stays in flight after its delivery is not sent again", () => {
  const delivered = (seen: number): TraceStep => ({
    action: { name: "deliver ping", details: ping },
    state: state(node(0), node(seen), [ping]),
  });
  const diagram = diagramOf([{ action: null, state: state(node(0), node(0), [ping]) }, delivered(1), delivered(2)]);
  expect(diagram.arrows).toMatchObject([
    { sent: 0, arrived: 1, isCopy: true },
    { sent: 0, arrived: 2, isCopy: true },
    { sent: 0, arrived: null, isCopy: false },
  ]);
  expect(drawPanel(diagram, 0).text.match(/a → b/g)).toHaveLength(1);
});

test("null is a durable state like any other", () => {
  const unwritten = { durable: "x", volatile: null, disk: null };
  const after = (name: string, before: Plain, now: Plain): readonly string[] =>
    cardTexts(
      diagramOf([
        { action: null, state: state(before, node(0), []) },
        { action: { name, details: { node: "a" } }, state: state(now, node(0), []) },
      ]),
    );
  expect(after("persist", unwritten, { durable: "x", volatile: null })).toEqual(['2 a: write disk write ( "x")']);
  expect(after("crash", unwritten, { status: "down", disk: null })).toEqual(['2 a: crash crash ( "x" → null)']);
  expect(after("restart", { status: "down", disk: "x" }, { durable: null, volatile: null, disk: "x" })).toEqual([
    '2 a: restart restart ( "x" → null)',
  ]);
});

test("a forged message comes straight from the byzantine node, whose line says what it is", () => {
  const liar = { status: "byzantine", disk: null };
  const forged = { action: { name: "forge ping", details: ping }, state: state(liar, node(1), []) };
  const { lanes, arrows, steps, spans } = diagramOf([{ action: null, state: state(liar, node(0), []) }, forged]);
  expect(lanes.map(({ name }) => name)).toEqual(["a (byzantine)", "b"]);
  expect(spans).toEqual([{ kind: "byzantine", lane: 0, first: 0, last: 1 }]);
  expect(arrows).toMatchObject([{ from: 0, to: 1, sent: 1, arrived: 1 }]);
  expect(steps[1]?.cards).toMatchObject([{ kind: "forged", lane: 1, title: "ping", lines: [["seen", "0 → 1"]] }]);
});

test("a variable of a model with keys has a lane for each, and a set shows what was added", async () => {
  const { properties } = await run(
    model(
      { at: functionOf<"ada" | "bob", string>(["ada", "bob"], "away"), seen: setOf<string>() },
      {
        actions: (action) => ({
          enter: action({ who: ["ada", "bob"] }, ({ at }, { who }) =>
            at[who] === "away" ? { at: { [who]: "inside" }, seen: { add: [who] } } : undefined,
          ),
        }),
        always: { someoneIsAway: ({ seen }) => seen.size < 2 },
        deadlock: "allowed",
      },
    ),
  );
  const diagram = diagramOf(properties[0]?.trace ?? []);
  expect(diagram.lanes.map(({ name }) => name)).toEqual(["action", "at.ada", "at.bob", "seen"]);
  expect(cardTexts(diagram).slice(3)).toEqual([
    "2 action: action enter",
    '2 at.ada: value "inside"',
    '2 seen: value + "ada"',
    "3 action: action enter",
    '3 at.bob: value "inside"',
    '3 seen: value + "bob"',
  ]);
});

test("with little room, an action shows the values of its choice, and a longer message its first fields", () => {
  const card = {
    lane: 0,
    title: "take",
    lines: [],
    content: [
      ["who", '"ada"'],
      ["fork", '"north"'],
    ],
  } as const;
  const contentAs = (kind: "action" | "message"): string | undefined => {
    const steps = [{ title: "", cards: [{ ...card, kind }], band: null, changes: [], parts: {} }];
    const lanes = [{ name: "take", kind: kind === "action" ? kind : "node" }] as const;
    const diagram = { lanes, steps, arrows: [], spans: [], finding: null, loop: null };
    return layoutOf(diagram, 240).steps[0]?.cards[0]?.content;
  };
  expect(contentAs("action")).toBe('"ada", "north"');
  expect(contentAs("message")).toBe('who: "ada", …');
});

test("in any cluster each delivery has its arrow, and cards stand one below the other", async () => {
  const network: Network = { order: "none", duplication: 1, loss: 1 };
  const choices = fc.array(fc.nat(1000), { minLength: 20, maxLength: 20 });
  const sample = { deliveries: 0, lost: 0, copies: 0, inFlight: 0 };
  const property = fc.property(
    randomCluster(network),
    choices,
    fc.integer({ min: 200, max: 1500 }),
    ({ subject }, path, width) => {
      const diagram = diagramOf(walk(subject(), path));
      const { steps, arrows } = diagram;
      for (const [step, { cards }] of steps.entries()) {
        const arrived = arrows.filter((arrow) => arrow.arrived === step && !arrow.isLost);
        const received = cards.filter(({ kind }) => ["message", "duplicate", "forged", "request"].includes(kind));
        expect(arrived.map(({ to }) => to)).toEqual(received.map(({ lane }) => lane));
        sample.deliveries += received.length;
      }
      sample.lost += arrows.filter(({ isLost }) => isLost).length;
      sample.copies += arrows.filter(({ isCopy }) => isCopy).length;
      sample.inFlight += arrows.filter(({ arrived }) => arrived === null).length;
      const layout = layoutOf(diagram, width);
      for (const lane of layout.lanes.keys()) {
        const cards = layout.steps.flatMap((placed) => placed.cards.filter((card) => card.lane === lane));
        for (const [at, card] of cards.slice(1).entries()) {
          const above = cards[at];
          expect(card.top).toBeGreaterThan((above?.top ?? 0) + (above?.height ?? 0));
        }
      }
    },
  );
  await assertUntilEnough(property, 50, (samples) => {
    // Everything occurs at least once for each sample.
    expect(Object.entries(sample).filter(([, number]) => number < samples)).toEqual([]);
  });
});
