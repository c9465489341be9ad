import type { Signature } from "@quorate/core";
import type { SystemMemory } from "../engine/system.ts";
import type { ClusterActions } from "./actions.ts";
import type { Envelope } from "./cluster.ts";
import type { ClusterSystem } from "./system.ts";

interface Saved {
  readonly actions: readonly string[];
  readonly messages: readonly Envelope<Signature>[];
  /** By slot. */
  readonly values: readonly (readonly unknown[])[];
}

/** The values to which a cluster's states refer by number. What nodes answered is computed again when it is needed. */
export class ClusterMemory implements SystemMemory {
  readonly #system: ClusterSystem;
  readonly #actions: ClusterActions;

  constructor(system: ClusterSystem, actions: ClusterActions) {
    this.#system = system;
    this.#actions = actions;
  }

  save(): Saved {
    const { outcomes, slots } = this.#system;
    return {
      actions: this.#actions.names,
      messages: outcomes.envelopes.values,
      values: Array.from({ length: slots }, (_, slot) => this.#system.tableOf(slot).values),
    };
  }

  load(saved: unknown): void {
    const { actions, messages, values } = saved as Saved;
    const { outcomes } = this.#system;
    for (const name of actions) this.#actions.named(name);
    outcomes.envelopes.load(messages, (message) => outcomes.envelope(message));
    for (const [slot, known] of values.entries()) this.#system.tableOf(slot).load(known);
    // The steps that led to these states may not be computed again.
    for (const { values: locals } of outcomes.locals) {
      for (const local of locals) if (local.status === "up") this.#system.missingFields?.onNodeState(local.memory);
    }
  }
}
