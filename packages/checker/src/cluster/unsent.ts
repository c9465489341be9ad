/** `faults.duringSend`: what a node had sent before its crash may never have left it. */

import type { FingerprintedCursor, Sink } from "../engine/system.ts";
import type { Table } from "../engine/table.ts";
import type { ClusterActions } from "./actions.ts";
import type { Links } from "./links.ts";
import type { Local } from "./local.ts";
import { NOTHING_HAPPENS } from "./outcomes.ts";
import type { Outcomes } from "./outcomes.ts";
import { NONE } from "./successors.ts";
import type { ClusterLayout, SuccessorWriter } from "./successors.ts";

interface Parts {
  readonly from: FingerprintedCursor;
  readonly layout: ClusterLayout;
  readonly outcomes: Outcomes;
  readonly links: Links | null;
  readonly actions: ClusterActions;
  readonly writer: SuccessorWriter;
}

/**
 * Takes messages back while their sender is down, one in each transition. The crash itself would otherwise have a successor for each
 * subset of them.
 */
export class Unsent {
  readonly #parts: Parts;

  constructor(parts: Parts) {
    this.#parts = parts;
  }

  successors(sink: Sink, conditions: number): void {
    const { from, layout, links } = this.#parts;
    const { words, at, length } = from;
    if (links === null) {
      for (let place = layout.slots; place < length; place++) {
        const envelope = words[at + place] as number;
        if (place === layout.slots || envelope !== words[at + place - 1]) this.#emit(sink, envelope, place, conditions);
      }
      return;
    }
    // A link that keeps the order loses its last messages, and so has no gaps.
    for (let link = 0; link < links.count; link++) {
      const place = layout.linksAt + link;
      const envelope = links.envelopes(link, words[at + place] as number).at(-1);
      if (envelope !== undefined) this.#emit(sink, envelope, ~place, conditions);
    }
  }

  #emit(sink: Sink, envelope: number, place: number, conditions: number): void {
    const { from, outcomes, actions, writer } = this.#parts;
    const sender = outcomes.senders[envelope] as number;
    const { status } = (outcomes.locals[sender] as Table<Local>).value(from.words[from.at + sender] as number);
    if (status === "up") return;
    writer.emit(
      sink,
      NONE,
      0,
      NOTHING_HAPPENS,
      place,
      conditions,
      NONE,
      0,
      actions.message("unsend", envelope),
      envelope,
    );
  }
}
