/** Begins and closes segments, and builds their filters, in small steps between commands. No answer depends on when it does. */

import { withSegments } from "../keys.ts";
import { byVersion } from "../orders.ts";
import type { Versions } from "../orders.ts";
import { Pace } from "../slices.ts";
import type { Slices } from "../slices.ts";
import type { StoreState } from "../state.ts";
import { entriesInPassing } from "../tree/read.ts";
import { FilterBuilder } from "./key-filter.ts";
import type { KeyFilter } from "./key-filter.ts";
import { segmentsOf } from "./segments.ts";
import type { Segments } from "./segments.ts";

export type SegmenterOptions = {
  /** A segment is full with so many versions, or bytes. The first one begins when `history` is as large. */
  readonly count: number;
  readonly bytes: number;
  /** Whether the first one may begin. Earlier versions of Quorate can't read a snapshot with segments. */
  readonly mayBegin: () => boolean;
};

/** A segment has at least this share of the size of all, so that a very long history does not have thousands. */
const SHARE_MIN = 1 / 64;

export class Segmenter {
  readonly #options: SegmenterOptions;
  /** The filter that is being built. A compaction or a snapshot may replace its tree between two steps. */
  #building: { readonly versions: Versions; readonly slices: Slices<KeyFilter> } | null = null;

  constructor(options: SegmenterOptions) {
    this.#options = options;
  }

  /** The state after the next step, or null if nothing is left to do. */
  step(state: StoreState): StoreState | null {
    const segments = this.#withFilterStep(state.segments) ?? this.#withNext(state);
    return segments === null ? null : withSegments(state, segments);
  }

  #withNext({ history, segments, revision }: StoreState): Segments | null {
    if (segments === null) return this.#isFull(history) && this.#options.mayBegin() ? segmentsOf([]) : null;
    const { closed, open, bytes } = segments;
    if (!this.#isFull(open) || open.bytes < bytes * SHARE_MIN) return null;
    return segmentsOf([...closed, { versions: open, end: revision, filter: null }]);
  }

  #isFull({ count, bytes }: Versions): boolean {
    return count > 0 && (count >= this.#options.count || bytes >= this.#options.bytes);
  }

  /** Only the last closed segment can lack its filter, since the next one is closed after that is built. */
  #withFilterStep(segments: Segments | null): Segments | null {
    const last = segments?.closed.at(-1);
    if (segments === null || last?.filter !== null) {
      this.#building = null;
      return null;
    }
    const { versions } = last;
    if (this.#building?.versions !== versions) this.#building = { versions, slices: filterOf(versions) };
    const slice = this.#building.slices.next();
    if (slice.done !== true) return segments;
    this.#building = null;
    return segmentsOf(segments.closed.with(-1, { ...last, filter: slice.value }), segments.open);
  }
}

function* filterOf(versions: Versions): Slices<KeyFilter> {
  const [builder, pace] = [new FilterBuilder(versions.count), new Pace()];
  for (const past of entriesInPassing(versions)) {
    builder.add(past.kv.key);
    if (pace.onRead(byVersion.bytesOf(past)) !== null) yield;
  }
  return builder.build();
}
