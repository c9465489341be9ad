/** The reasons why a search ends, and its counts. */

/** When to stop before the end. An absent limit never applies. */
export interface Limits {
  /** Distinct states. */
  readonly statesMax?: number;
  /** Depth, in states: deeper states are not expanded. */
  readonly depthMax?: number;
  /**
   * Not a limit: whether the states beyond `depthMax` have to be counted. By default true. If not, a cluster may leave out those that
   * neither a property nor the constraint can tell from the state before them. A search that ends at exactly that depth may then be
   * incomplete, although it has found all states.
   */
  readonly countsBeyondDepth?: boolean;
  /** Not a limit: the approximate number of distinct states if known. Memory for them is reserved at the start. */
  readonly statesExpected?: number;
}

export type LimitName = "max-states" | "max-depth" | "time-limit" | "memory" | "disk" | "interrupted";

/** Why the search ended before every state was expanded, and where. Ordinals lead to the state, see `TraceLog`. */
export type Ending =
  | {
      readonly type: "violated";
      readonly kind: "always" | "step" | "nodeStep" | "refines" | "quiescent" | "deadlock";
      readonly name: string;
      readonly path: readonly number[];
    }
  | { readonly type: "failed"; readonly error: Error; readonly path: readonly number[] }
  | { readonly type: "limit"; readonly limit: LimitName };

/** The counts of one action. */
export interface ActionCount {
  readonly name: string;
  /** The successors that it generated. */
  readonly taken: number;
  /** The new ones among them. */
  readonly found: number;
}
