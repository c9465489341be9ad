import type { SpecFiles } from "../catalog/catalog.ts";
import type { Failure } from "./thread.ts";
import type { Progress, RunLimits, RunResult } from "../run.ts";
import type { ParameterValues } from "../spec.ts";
import type { Report } from "./share.ts";

/** The part of a thread that explores a spec together with others. */
export interface Task {
  readonly title: string;
  readonly files: SpecFiles;
  readonly parameters: ParameterValues;
  readonly limits: RunLimits;
  readonly part: number;
  readonly parts: number;
  /** One word that all threads share: the run after which they are called to wait. */
  readonly call: Int32Array;
}

/** A message of such a thread. It first waits for the source of its engine. A `report` is answered with an `Order`. */
export type TaskMessage =
  | { readonly type: "progress"; readonly progress: Progress }
  | { readonly type: "report"; readonly report: Report }
  | { readonly type: "done"; readonly result: RunResult }
  | Failure;
