/** The option `prefix`: events that lead a cluster to the state in which the search begins. */

import type { Signature } from "@quorate/core";
import { anything, each, fields, func, text } from "../options.ts";
import type { Check } from "../options.ts";
import type { Cluster, Envelope } from "./cluster.ts";
import { unknownNodeText } from "./unknown-node.ts";

/** Selects messages in flight. */
export type MessageFilter<S extends Signature> = (envelope: Envelope<S>) => boolean;

/** One step of a prefix. It uses no budget, and what a node writes in it is on the disk at once. */
export type PrefixStep<S extends Signature> =
  /** A running timer fires. */
  | { readonly node: string; readonly timeout: S["timer"] }
  | { readonly node: string; readonly request: S["request"] }
  /**
   * The selected messages arrive, oldest first, and so do those that are sent in answer and selected. With `until`, the step ends
   * before the first such message. All others stay in flight.
   */
  | { readonly deliver: "all" | MessageFilter<S>; readonly until?: MessageFilter<S> }
  | { readonly lose: "all" | MessageFilter<S> }
  /** A node crashes, and starts again from its disk. */
  | { readonly restart: string }
  /** A node stops, and never restarts. */
  | { readonly stop: string };

/** Stands beside each counterexample of a cluster with a prefix. */
export const AFTER_PREFIX = "This run begins after the model's prefix.";

export function hasPrefix({ prefix = [] }: Cluster["options"]): boolean {
  return prefix.length > 0;
}

const messages: Check = (value, place) => {
  if (value === "all" || typeof value === "function") return;
  throw new TypeError(`${place} should be "all", or a function that selects messages`);
};

const request: Check = (value, place) => {
  each(anything)(value, place);
  text(Reflect.get(value as object, "type"), `${place}.type`);
};

/** The fields that a step may have together, sorted. */
const FORMS: readonly string[] = [
  "node, timeout",
  "node, request",
  "deliver",
  "deliver, until",
  "lose",
  "restart",
  "stop",
];

/** @throws TypeError if the prefix is not a list of steps of these nodes */
export function checkPrefix({ prefix = [], nodes }: Cluster["options"], hasLiars: boolean): void {
  if (prefix.length > 0 && hasLiars) {
    throw new TypeError("a prefix can't be combined with forged messages, which are made from runs without faults");
  }
  const node: Check = (name, place) => {
    if (typeof name === "string" && Object.hasOwn(nodes, name)) return;
    throw new TypeError(`${place} names ${unknownNodeText(name, Object.keys(nodes))}`);
  };
  const checks = {
    node,
    timeout: text,
    request,
    deliver: messages,
    until: func,
    lose: messages,
    restart: node,
    stop: node,
  };
  for (const [index, step] of prefix.entries()) {
    const place = `prefix[${index}]`;
    fields<typeof checks>(checks)(step, place);
    const [unset] = Object.entries(step).find(([field, value]) => value === undefined && field !== "until") ?? [];
    if (unset !== undefined) throw new TypeError(`${place}.${unset} is undefined`);
    const form = Object.keys(step).sort().join(", ");
    if (FORMS.includes(form)) continue;
    throw new TypeError(`${place} is { ${form} }, and should be one of { ${FORMS.join(" }, { ")} }`);
  }
}
