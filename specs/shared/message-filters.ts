/** Selections of messages, for the steps of a prefix. */

import type { MessageFilter } from "@quorate/checker";
import type { Signature } from "@quorate/core";

/** The messages from one of `nodes` to one of them. */
export function among(...nodes: readonly string[]): MessageFilter<Signature> {
  return ({ from, to }) => nodes.includes(from) && nodes.includes(to);
}

export function sentBy(...nodes: readonly string[]): MessageFilter<Signature> {
  return ({ from }) => nodes.includes(from);
}

export function ofType<S extends Signature>(type: NoInfer<S>["message"]["type"]): MessageFilter<S> {
  return ({ message }) => message.type === type;
}

export function allBut<S extends Signature>(type: NoInfer<S>["message"]["type"]): MessageFilter<S> {
  return ({ message }) => message.type !== type;
}
