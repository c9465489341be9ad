import type { Effect, Signature, Step } from "@quorate/core";
import { didYouMean } from "@quorate/core/words";

/** All effects, with their fields. */
const EFFECTS: { readonly [T in Effect<Signature>["type"]]: readonly string[] } = {
  send: ["to", "message", "after"],
  setTimer: ["timer"],
  clearTimer: ["timer"],
  output: ["output"],
};

/** Checks that a protocol's function has returned a step. @throws TypeError if not */
export function checkStep(step: Step<Signature> | undefined): void {
  if (step === undefined) throw new TypeError("it returned nothing instead of { state, effects }: is a case missing?");
  const { state, effects } = step as {
    readonly state?: { readonly durable?: unknown; readonly volatile?: unknown } | null;
    readonly effects?: unknown;
  };
  if (state === undefined || effects === undefined) throw new TypeError("it did not return { state, effects }");
  if (state === null) throw new TypeError("the state that it returned is null");
  if (!Array.isArray(effects)) throw new TypeError("the effects that it returned are not a list");
  const missing = (["durable", "volatile"] as const).find((part) => state[part] === undefined);
  if (missing !== undefined) throw new TypeError(`its state lacks ${missing}; use null if there is nothing to store`);
}

/**
 * Checks an effect as TypeScript would. An unknown effect would otherwise be ignored.
 *
 * @throws TypeError if it is not an effect
 */
export function checkEffect(effect: Effect<Signature>): void {
  if (Array.isArray(effect)) throw new TypeError("one of its effects is a list: spread that with ..., or use flatMap");
  const names: readonly string[] | undefined = Object.hasOwn(EFFECTS, effect.type) ? EFFECTS[effect.type] : undefined;
  if (names === undefined) {
    const known = Object.keys(EFFECTS);
    throw new TypeError(
      `there is no effect ${effect.type}.${didYouMean(String(effect.type), known)} There are ${known.join(", ")}`,
    );
  }
  const missing = names.find((name) => (effect as { readonly [name: string]: unknown })[name] === undefined);
  if (missing !== undefined) throw new TypeError(`its effect ${effect.type} lacks ${missing}`);
  if (effect.type === "send" && effect.after !== "now" && effect.after !== "durable") {
    throw new TypeError(`its effect send has after: ${String(effect.after)}; it must be "now" or "durable"`);
  }
}

/** Checks that a message has a type. @throws TypeError if not */
export function checkMessage(effect: Effect<Signature>): void {
  if (effect.type !== "send" || typeof effect.message.type === "string") return;
  throw new TypeError("its effect send has a message without a type, a text that names the kind of message");
}
