/** Warnings that liars may have too few messages, so that a protocol may only seem to withstand them. */

import type { Effect, Signature } from "@quorate/core";
import { show } from "../trace/show.ts";
import { encode } from "../values/encode.ts";
import type { MissingFields } from "../values/missing-fields.ts";
import { liarsOf } from "./cluster.ts";
import type { Cluster, Envelope, NodeEvent } from "./cluster.ts";
import type { Outcomes } from "./outcomes.ts";

type Message = Signature["message"];

/** The warnings that are known before the search. @param isCut see `forgedInTurns` */
export function forgeryWarnings({ options, forged = [] }: Cluster, isCut: boolean): readonly string[] {
  if (liarsOf(options).length === 0) return [];
  const advice = "Give the cluster the messages that a liar may need, as lies.";
  if (forged.length === 0)
    return [`no message can be forged: the nodes send none without faults, or the liars have no links. ${advice}`];
  if (!isCut || options.lies !== undefined) return [];
  return [`only messages from the first states without faults are forged, so later ones may be missing. ${advice}`];
}

/** Notices if a correct node sends a message that liars don't have, as an answer to a lie or a fault. */
export class UnforgedMessages {
  readonly #outcomes: Outcomes;
  readonly #warnings: MissingFields;
  /** An author who has listed lies has chosen their values, and often can't list all. Then only a new type counts. */
  readonly #keyOf: (message: Message) => string;
  readonly #known: ReadonlySet<string>;
  /** The number of outcomes that were looked at. */
  #seen = 0;

  constructor(forged: readonly Envelope<Signature>[], hasLies: boolean, outcomes: Outcomes, warnings: MissingFields) {
    this.#outcomes = outcomes;
    this.#warnings = warnings;
    this.#keyOf = hasLies ? ({ type }) => type : encode;
    this.#known = new Set(forged.map(({ message }) => this.#keyOf(message)));
  }

  /** Looks at the steps that were computed since the last call. */
  look(): void {
    const { events } = this.#outcomes;
    for (; this.#seen < events.length; this.#seen++) {
      for (const { message } of sentIn(events[this.#seen] ?? null)) {
        if (!this.#known.has(this.#keyOf(message))) this.#warnings.onUnforged(message.type, show(message));
      }
    }
  }
}

/** The messages that an event releases, also those that never enter the network. */
export function sentIn(event: NodeEvent<Signature> | null): readonly Envelope<Signature>[] {
  if (event === null || event.type === "crash") return [];
  const effects: readonly Effect<Signature>[] = event.effects;
  return effects.flatMap((effect) =>
    effect.type === "send" ? [{ from: event.node, to: effect.to, message: effect.message }] : [],
  );
}
