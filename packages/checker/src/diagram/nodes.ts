/** The drawing of a cluster's trace: a lane for each client and node, and a card for each event at one of them. */

import type { Plain } from "@quorate/core";
import type { ActionDescription, StateDescription } from "../engine/system.ts";
import { isArray, isRecord } from "../trace/show.ts";
import type { Trace } from "../trace/trace.ts";
import { encode } from "../values/encode.ts";
import type { Arrow, Card, CardKind, Entry, Lane, Span } from "./diagram.ts";
import { arrowsOf, verbAt } from "./messages.ts";
import { changedFields, contentOf, shortText } from "./values.ts";
import type { Fields } from "./values.ts";

export interface Events {
  readonly lanes: readonly Lane[];
  readonly arrows: readonly Arrow[];
  readonly spans: readonly Span[];
  cardsOf(step: number): readonly Card[];
  bandOf(step: number): string | null;
  /** The last state, as cards. */
  lastState(): readonly Card[];
}

export function clusterEvents(trace: Trace): Events {
  const first = trace[0]?.state ?? {};
  const nodes = Object.keys(recordOf(first["nodes"]));
  const clients = clientsIn(trace);
  const isLiar = (node: string): boolean => statusOf(recordOf(first["nodes"])[node]) === "byzantine";
  const lanes = [
    ...clients.map((name): Lane => ({ name, kind: "client" })),
    ...nodes.map((node): Lane => ({ name: `${node}${isLiar(node) ? " (byzantine)" : ""}`, kind: "node" })),
  ];
  const laneOf = (node: string): number => {
    const at = nodes.indexOf(node);
    return at < 0 ? -1 : clients.length + at;
  };
  const stateAt = (step: number): StateDescription => trace[step]?.state ?? {};
  return {
    lanes,
    arrows: [...requestArrows(trace, clients, laneOf), ...arrowsOf(trace, laneOf)],
    spans: nodes.flatMap((node) => [
      ...spansOf(trace, "down", laneOf(node), (state) => isDown(recordOf(state["nodes"])[node])),
      ...spansOf(trace, "byzantine", laneOf(node), () => isLiar(node)),
      ...spansOf(
        trace,
        "apart",
        laneOf(node),
        ({ side }) => side !== undefined && isArray(side) && side.includes(node),
      ),
    ]),
    cardsOf: (step) => {
      const action = trace[step]?.action ?? null;
      if (action === null) return [];
      const node = nodeOf(action);
      if (node === null || laneOf(node) < 0) return [];
      const before = recordOf(stateAt(step - 1)["nodes"])[node];
      return [cardOf(verbAt(trace, step), action, laneOf(node), before, recordOf(stateAt(step)["nodes"])[node])];
    },
    bandOf: (step) => bandText(trace[step]?.action ?? null, nodes),
    lastState: () =>
      nodes.map((node) => {
        const now = recordOf(stateAt(trace.length - 1)["nodes"])[node];
        const lines = tellingFields(memoryOf(recordOf(first["nodes"])[node]), memoryOf(now));
        return { lane: laneOf(node), kind: "value", title: statusOf(now), content: [], lines };
      }),
  };
}

/** The clients that make a request; others would be lines on which nothing happens. */
function clientsIn(trace: Trace): readonly string[] {
  const all = Object.keys(recordOf(trace[0]?.state["requestsMade"]));
  const asking = new Set(trace.map(({ action }) => action?.details["client"]));
  return all.filter((name) => asking.has(name));
}

function requestArrows(trace: Trace, clients: readonly string[], laneOf: (node: string) => number): readonly Arrow[] {
  return trace.flatMap(({ action }, step): readonly Arrow[] => {
    const { client, node, request } = action?.details ?? {};
    if (typeof client !== "string" || typeof node !== "string") return [];
    const ends = { from: clients.indexOf(client), to: laneOf(node), sent: step, arrived: step };
    return [{ ...ends, label: request === undefined ? "" : shortText(request), isLost: false, isCopy: false }];
  });
}

/** Fields of the node itself before those deep inside of it, since a card shows only the first ones. */
function mostTellingFirst(changes: readonly Entry[]): readonly Entry[] {
  const depthOf = ([name]: Entry): number => name.split(/[.[]/).length;
  return changes.toSorted((one, other) => depthOf(one) - depthOf(other));
}

/** The node at which an action happens: for a message, its receiver. */
function nodeOf({ details }: ActionDescription): string | null {
  const { node, to } = details;
  if (typeof node === "string") return node;
  return typeof to === "string" ? to : null;
}

function cardOf(
  verb: string,
  action: ActionDescription,
  lane: number,
  before: Plain | undefined,
  after: Plain | undefined,
): Card {
  const [, ...rest] = action.name.split(" ");
  const subject = rest.join(" ");
  const { message, request } = action.details;
  const card = (kind: CardKind, title: string, content: readonly Entry[], lines: readonly Entry[]): Card => ({
    lane,
    kind,
    title,
    content,
    lines,
  });
  const changes = mostTellingFirst(changedFields(memoryOf(before), memoryOf(after)));
  switch (verb) {
    case "deliver":
      return card("message", subject, contentOf(message), changes);
    case "lose":
      return card("lost", subject, [["", "lost"]], []);
    case "unsend":
      return card("lost", subject, [["", "lost in a crash"]], []);
    case "duplicate":
      return card("duplicate", subject, [["", "duplicate"], ...contentOf(message)], changes);
    case "forge":
      return card("forged", subject, [["", "forged"], ...contentOf(message)], changes);
    case "request":
      return card("request", subject, contentOf(request), changes);
    case "timeout":
      return card("timeout", subject, [], changes);
    case "persist": {
      const written = changedFields(diskOf(before), diskOf(after));
      const others = changes.filter(([name]) => !written.some(([known]) => known === name));
      return card("write", "disk write", [], [...written, ...others]);
    }
    case "crash":
    case "stop":
      if (action.details["written"] !== undefined) {
        const written = changedFields(diskOf(before), diskOf(after));
        return card("crash", `${verb} after a write`, [], [["effects", "lost"], ...written]);
      }
      // A crash loses what the disk does not have yet.
      return card("crash", verb, [], changedFields(durableOf(before), diskOf(after)));
    case "restart":
      // The memory of a correct node begins with the content of its disk.
      return card("restart", verb, [], changedFields(diskOf(before), durableOf(after)));
    default:
      return card("action", action.name, [], changes);
  }
}

/** A node's state in memory as one record; the content of its disk if it is down. */
function memoryOf(node: Plain | undefined): Plain | undefined {
  if (!isRecord(node)) return undefined;
  const { durable, volatile, disk } = node;
  if (durable === undefined) return disk;
  const kept = halfOf("durable", durable);
  const lost = halfOf("volatile", volatile).map(([name, value]): readonly [string, Plain] => {
    return [kept.some(([own]) => own === name) ? `volatile.${name}` : name, value];
  });
  return Object.fromEntries([...kept, ...lost]);
}

function halfOf(name: string, half: Plain | undefined): readonly (readonly [string, Plain])[] {
  if (isRecord(half)) return Object.entries(half);
  return half === null || half === undefined ? [] : [[name, half]];
}

function durableOf(node: Plain | undefined): Plain | undefined {
  return isRecord(node) ? node["durable" in node ? "durable" : "disk"] : undefined;
}

/** The disk's content, which is left out where it is the same as the memory's durable half. */
function diskOf(node: Plain | undefined): Plain | undefined {
  return isRecord(node) ? node["disk" in node ? "disk" : "durable"] : undefined;
}

function isDown(node: Plain | undefined): boolean {
  return ["down", "stopped"].includes(statusOf(node));
}

/** The status of a node that does not run its protocol; empty for others. */
function statusOf(node: Plain | undefined): string {
  const status = isRecord(node) && node["durable"] === undefined ? node["status"] : undefined;
  return typeof status === "string" ? status : "";
}

/** The fields that differ from those at the beginning, or all fields if none does. */
function tellingFields(first: Plain | undefined, now: Plain | undefined): readonly Entry[] {
  if (!isRecord(now)) return now === undefined ? [] : [["", shortText(now)]];
  const beginning = recordOf(first);
  const fields = Object.entries(now);
  const changed = fields.filter(([name, value]) => {
    const before = Object.hasOwn(beginning, name) ? beginning[name] : undefined;
    return before === undefined || encode(before) !== encode(value);
  });
  return (changed.length > 0 ? changed : fields).map(([name, value]): Entry => [name, shortText(value)]);
}

function bandText(action: ActionDescription | null, nodes: readonly string[]): string | null {
  if (action === null || nodeOf(action) !== null) return null;
  const { side } = action.details;
  if (side === undefined || !isArray(side)) return action.name === "heal" ? "the partition heals" : action.name;
  const others = nodes.filter((node) => !side.includes(node));
  return `partition: ${nodes.filter((node) => side.includes(node)).join(", ")} | ${others.join(", ")}`;
}

function spansOf(
  trace: Trace,
  kind: Span["kind"],
  lane: number,
  isIn: (state: StateDescription) => boolean,
): readonly Span[] {
  const spans: Span[] = [];
  for (const [step, { state }] of trace.entries()) {
    if (!isIn(state)) continue;
    const open = spans.at(-1);
    if (open?.last === step - 1) spans[spans.length - 1] = { ...open, last: step };
    else spans.push({ kind, lane, first: step, last: step });
  }
  return spans;
}

function recordOf(value: Plain | undefined): Fields {
  return isRecord(value) ? value : {};
}
