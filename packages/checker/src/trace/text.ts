import type { Plain } from "@quorate/core";
import type { ActionDescription, StateDescription } from "../engine/system.ts";
import { differences } from "./differences.ts";
import type { Difference } from "./differences.ts";
import { dropText } from "./dropped.ts";
import { isRecord, show } from "./show.ts";
import type { Trace, TraceStep } from "./trace.ts";

/** A trace as numbered steps: each has an action with its message, and the fields that changed. */
export function traceText(trace: Trace): string {
  return trace.map((_, index) => stepText(trace, index)).join("\n\n");
}

/** One step of a trace. A whole trace may be longer than a string can be. */
export function stepText(trace: Trace, index: number): string {
  const { action, state } = trace[index] as TraceStep;
  const before = trace[index - 1]?.state ?? null;
  return `${index + 1}. ${stepTitle(action, before)}\n${changesText(before, state)}`;
}

/** A step's action, with a remark if it drops a message. */
export function stepTitle(action: ActionDescription | null, before: StateDescription | null): string {
  if (action === null) return "Initial state";
  const drop = dropText(action, before);
  return drop === "" ? actionText(action) : `${actionText(action)} (${drop})`;
}

/** The changes from one state to another, or the whole state if there is none before it. */
export function changesText(before: StateDescription | null, after: StateDescription): string {
  const lines = before === null ? initialLines(after) : changeLines(before, after);
  return align(lines.length === 0 ? [["(nothing changes)"]] : lines).join("\n");
}

/** The fields that differ: the place of each in the state, and its change. */
export function changeLines(before: StateDescription, after: StateDescription): readonly ChangeLine[] {
  return differences(before, after).map(differenceText);
}

type ChangeLine = readonly [place: string, change: string];

/** An action on one line: `deliver prepare n1 -> n2 {ballot: ...}`, `request propose client -> n1 {value: ...}`. */
export function actionText(action: ActionDescription): string {
  const { name, place, content } = actionParts(action);
  return joined([name, place, content]);
}

/** An action's name, where it happens, and the content of its message, request or choice. Parts may be empty. */
export function actionParts({ name, details }: ActionDescription): {
  readonly name: string;
  readonly place: string;
  readonly content: string;
} {
  const { from, to, message, client, node, request } = details;
  const places: string[] = [];
  // A model's parameters may have the same names, in any combination and with any values.
  const shown = ["message", "request"];
  if (typeof from === "string" && typeof to === "string") {
    places.push(`${from} -> ${to}`);
    shown.push("from", "to");
  }
  if (typeof node === "string") {
    places.push(typeof client === "string" ? `${client} -> ${node}` : `at ${node}`);
    shown.push("node");
    if (typeof client === "string") shown.push("client");
  }
  const contents = [message, request]
    .filter((content) => content !== undefined)
    .map((content) => contentText(name, content));
  const rest = Object.entries(details).filter(([field]) => !shown.includes(field));
  if (rest.length > 0) contents.push(show(Object.fromEntries(rest)));
  return { name, place: joined(places), content: joined(contents) };
}

/** A message or a request. In a cluster, the action's name ends with its type. */
function contentText(action: string, content: Plain): string {
  return isRecord(content) && action.endsWith(` ${typeOf(content)}`) ? withoutType(content) : show(content);
}

/** A message's fields without its type. */
function withoutType(content: Plain): string {
  if (!isRecord(content)) return show(content);
  const { type: _type, ...fields } = content;
  return Object.keys(fields).length === 0 ? "" : show(fields);
}

/** A whole state: each part, and each node, on a line. */
export function initialLines(state: StateDescription): readonly ChangeLine[] {
  return Object.entries(state).flatMap(([name, value]): readonly ChangeLine[] =>
    name === "nodes" && isRecord(value)
      ? Object.entries(value).map(([node, local]) => [`nodes.${node}`, show(local)] as const)
      : [[name, show(value)]],
  );
}

/** The meaning of fields that are left out of a node. */
const LEFT_OUT = { disk: "now as durable", unwritten: "all written", timers: "none running" } as const;

function differenceText(difference: Difference): ChangeLine {
  switch (difference.type) {
    case "changed": {
      const { path, before, after } = difference;
      const left = after === undefined ? /^nodes\.[^.]+\.(disk|unwritten|timers)$/.exec(path)?.[1] : undefined;
      if (left !== undefined) return [path, LEFT_OUT[left as keyof typeof LEFT_OUT]];
      if (before === undefined) return [path, `now ${after === undefined ? "absent" : show(after)}`];
      if (after !== undefined) return [path, `${show(before)} -> ${show(after)}`];
      return [path, typeof before === "object" ? "gone" : `${show(before)} -> gone`];
    }
    case "added":
      return [difference.path, `+ ${itemText(difference.item)}`];
    case "removed":
      return [difference.path, `- ${itemText(difference.item)}`];
  }
}

/** An item of a list. Messages in flight, and effects that wait for the disk, look the same as in an action. */
export function itemText(item: Plain): string {
  if (!isRecord(item)) return show(item);
  const { from, to, message, type, output } = item;
  if (typeof to === "string" && isRecord(message)) {
    if (typeof from === "string") return joined([`${from} -> ${to}`, typeOf(message), withoutType(message)]);
    if (type === "send") return joined(["send", typeOf(message), `-> ${to}`, withoutType(message)]);
  }
  if (type === "output" && isRecord(output)) return joined(["output", typeOf(output), withoutType(output)]);
  return show(item);
}

function typeOf({ type }: { readonly [field: string]: Plain }): string {
  return typeof type === "string" ? type : "";
}

function joined(parts: readonly string[]): string {
  return parts.filter((part) => part !== "").join(" ");
}

/** Lines of a name and a text, with the texts aligned. */
function align(lines: readonly (readonly string[])[]): readonly string[] {
  const width = lines.reduce((most, [name]) => Math.max(most, name?.length ?? 0), 0);
  return lines.map(([name = "", text]) =>
    text === undefined ? `     ${name}` : `     ${name.padEnd(width)}  ${text}`,
  );
}
