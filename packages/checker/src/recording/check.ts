/** The library part of `quorate-check recording`: checks the recordings of nodes against a protocol and its properties. */

import type { NodeId, Signature } from "@quorate/core";
import type { NodeView } from "../cluster/cluster.ts";
import { EvaluationError } from "../values/purity.ts";
import { Deviation, RecordingError } from "./deviation.ts";
import type { Place } from "./deviation.ts";
import type { NodeFiles } from "./files.ts";
import type { RecentEvents } from "./recent-events.ts";
import { Merge } from "./merge.ts";
import type { MergeNotes } from "./merge.ts";
import type { NodeNotes } from "./node-run.ts";
import type { Monitor, RecordedEvent, RecordingSpec } from "./recording-spec.ts";

export type RecordingProgress = { readonly steps: number; readonly messages: number; readonly seconds: number };

export type RecordingResult = {
  /**
   * Incomplete: all steps match, but a sender has no recorded life, or none of the messages between nodes is in its sender's
   * recording.
   */
  readonly verdict: "holds" | "violated" | "incomplete" | "interrupted";
  readonly deviation: Deviation | null;
  /** The names of the checked properties. */
  readonly properties: readonly string[];
  /** The properties that could not be checked, since the recordings are not complete. */
  readonly skipped: readonly string[];
  readonly nodes: readonly ({ readonly node: NodeId } & NodeNotes)[];
  readonly notes: MergeNotes;
  readonly seconds: number;
};

/**
 * Checks the recordings up to the first error.
 *
 * @param recent gets all events, to draw the last of them
 * @throws RecordingError if one can't be read or no node runs in them, EvaluationError if the protocol or a property throws
 */
export async function checkRecordings(
  files: readonly NodeFiles[],
  spec: RecordingSpec,
  onProgress: (progress: RecordingProgress) => void,
  signal: AbortSignal,
  recent?: RecentEvents,
): Promise<RecordingResult> {
  const began = performance.now();
  const seconds = (): number => (performance.now() - began) / 1000;
  const merge = new Merge(files, spec.protocol);
  const watch = new Watch(spec, () => merge.isComplete);
  let deviation: Deviation | null = null;
  let hasMore = true;
  try {
    while (hasMore && !signal.aborted) {
      hasMore = merge.advance(
        (event, place) => {
          recent?.see(event, place);
          watch.see(event, place);
        },
        (from, to, message) => recent?.sent(from, to, message),
      );
      const steps = merge.nodes.reduce((sum, { notes }) => sum + notes.steps, 0);
      onProgress({ steps, messages: merge.notes.messages, seconds: seconds() });
      // Lets the event loop handle Ctrl-C between two turns.
      await new Promise((resolve) => setImmediate(resolve));
    }
  } catch (error) {
    if (!(error instanceof Deviation)) throw error;
    deviation = error;
  }
  if (!hasMore && merge.nodes.every(({ notes }) => notes.lives === 0)) {
    throw new RecordingError("There is nothing to check: the recordings end before any node has started.");
  }
  const isIncomplete = merge.notes.fromUnknown > 0 || merge.isUnrelated;
  const sound = hasMore ? "interrupted" : isIncomplete ? "incomplete" : "holds";
  return {
    verdict: deviation === null ? sound : "violated",
    deviation,
    properties: watch.held,
    skipped: watch.skipped,
    nodes: merge.nodes.map(({ node, notes }) => ({ node, ...notes })),
    notes: merge.notes,
    seconds: seconds(),
  };
}

/** Checks the properties on each event. */
class Watch {
  readonly #nodeSteps: RecordingSpec["nodeSteps"];
  readonly #monitors: ReturnType<RecordingSpec["monitors"]>;
  /** The properties that need complete recordings. */
  readonly #complete: ReturnType<RecordingSpec["complete"]>;
  readonly #isComplete: () => boolean;
  readonly #views = new Map<NodeId, NodeView<Signature>>();

  constructor(spec: RecordingSpec, isComplete: () => boolean) {
    this.#nodeSteps = spec.nodeSteps;
    this.#monitors = spec.monitors();
    this.#complete = spec.complete();
    this.#isComplete = isComplete;
  }

  get held(): readonly string[] {
    const complete = this.#isComplete() ? this.#complete : {};
    return Object.keys({ ...this.#nodeSteps, ...this.#monitors, ...complete });
  }

  get skipped(): readonly string[] {
    return this.#isComplete() ? [] : Object.keys(this.#complete);
  }

  see(event: RecordedEvent<Signature>, place: Place): void {
    const { node, before, after } = event;
    this.#views.set(node, after);
    for (const [name, holds] of Object.entries(this.#nodeSteps)) {
      if (before === null || evaluate(name, () => holds(before, after))) continue;
      throw new Deviation("property", name, place, `${name} does not hold between the node's states before and after`);
    }
    this.#ask(this.#monitors, event, place);
    if (this.#isComplete()) this.#ask(this.#complete, event, place);
  }

  #ask(monitors: { readonly [name: string]: Monitor<Signature> }, event: RecordedEvent<Signature>, place: Place): void {
    for (const [name, monitor] of Object.entries(monitors)) {
      const fault = evaluate(name, () => monitor(event, this.#views));
      if (fault !== null) throw new Deviation("property", name, place, `${name} does not hold: ${fault}`);
    }
  }
}

function evaluate<T>(name: string, call: () => T): T {
  try {
    return call();
  } catch (error) {
    throw new EvaluationError(`property ${name}`, error, "");
  }
}
