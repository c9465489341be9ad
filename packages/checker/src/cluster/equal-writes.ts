/**
 * A node writes each `durable` that is a new object, and reports it later. States are told apart by content, so on a slow disk the search
 * writes only new content. That makes no difference, unless the protocol acts on `persisted`.
 */

import type { Input, Plain, Signature, State, Step } from "@quorate/core";
import { isEqual } from "../values/equal.ts";
import type { MissingFields } from "../values/missing-fields.ts";

/** Warns of a protocol that does both. */
export class EqualWrites {
  readonly #protocol: string;
  readonly #warnings: MissingFields;
  #writesEqual = false;
  #actsOnPersisted = false;

  constructor(protocol: string, warnings: MissingFields) {
    this.#protocol = protocol;
    this.#warnings = warnings;
  }

  /** @param inputs the arguments of the call, without the config */
  onCall(durable: Plain, inputs: readonly unknown[], { state, effects }: Step<Signature>): void {
    const [before, input] = inputs as readonly [State<Signature>, Input<Signature>?];
    this.#writesEqual ||= state.durable !== durable && isEqual(state.durable, durable);
    this.#actsOnPersisted ||= input?.type === "persisted" && (effects.length > 0 || !isEqual(state, before));
    if (this.#writesEqual && this.#actsOnPersisted) this.#warnings.onEqualWrite(this.#protocol);
  }
}
