/** Runs a user's spec, and reports its faults as the user's errors, not as the checker's. */

import { errorText } from "@quorate/core/words";
import { CALL_MILLISECONDS_MAX, latenessOf } from "./call-timeout.ts";
import type { Cluster } from "./cluster/cluster.ts";
import type { Expectation } from "./manifest.ts";
import type { Model } from "./model/model.ts";
import * as ownEngine from "./run.ts";
import type { Progress, RunLimits, RunResult } from "./run.ts";
import type { ParameterValues, Spec } from "./spec.ts";
import { givenAtOnce } from "./values/purity.ts";
import type { Share } from "./workers/share.ts";
import { EXIT, UserError } from "./exit.ts";
import type { Engine, Engines } from "./workers/fresh-engine.ts";

/** Reserves memory for the expected number of states, so that tables need not grow during the run. */
export function roomFor(expect: Expectation | null): RunLimits {
  return expect?.distinct === undefined ? {} : { statesExpected: expect.distinct };
}

/** The parts of a run that don't depend on the spec. */
export interface Surroundings {
  readonly onProgress?: (progress: Progress) => void;
  readonly signal?: AbortSignal;
  /** By default, this thread's engine. */
  readonly engines?: Engines | undefined;
  /** One engine for both kinds: programs for earlier versions use this name. */
  readonly engine?: Engine | undefined;
  readonly share?: Share;
}

/** Builds and runs a spec. @throws UserError if it can't be built or explored */
export async function runSpec(
  title: string,
  spec: Spec,
  parameters: ParameterValues,
  limits: RunLimits,
  { onProgress, signal, engine = ownEngine, engines = { cluster: engine, model: engine }, share }: Surroundings = {},
): Promise<RunResult> {
  const subject = buildSpec(title, spec, parameters);
  const isReduced = subject.kind === "cluster" && (limits.reduce ?? false) !== false;
  const { run, SubjectError } = (isReduced ? engines.reduced : undefined) ?? engines[subject.kind];
  try {
    return await run(subject, limits, onProgress, signal, share);
  } catch (error) {
    throw error instanceof SubjectError ? userErrorOf(title, error) : error;
  }
}

/** Does other work with a spec's state space on this thread's engine. @throws UserError if it can't be explored */
export function asUserErrors<T>(title: string, work: () => T): T {
  try {
    return work();
  } catch (error) {
    throw error instanceof ownEngine.SubjectError ? userErrorOf(title, error) : error;
  }
}

function userErrorOf(title: string, { isUnusable, message }: ownEngine.SubjectError): UserError {
  return new UserError(isUnusable ? EXIT.load : EXIT.evaluation, `${title}: ${message}.`);
}

/** The state space of a spec for one choice of its parameters. @throws UserError with the spec's own reason */
export function buildSpec(
  title: string,
  spec: Spec,
  parameters: ParameterValues,
  millisecondsMax: number = CALL_MILLISECONDS_MAX,
): Cluster | Model {
  try {
    let subject = undefined as Cluster | Model | undefined;
    const lateness = latenessOf(
      millisecondsMax,
      () => (subject = givenAtOnce(spec.build(parameters))),
      () => `its build has not returned for ${millisecondsMax / 1000} s`,
    );
    if (lateness !== null) throw new Error(`${lateness}.`);
    if (subject?.kind === "cluster" || subject?.kind === "model") return subject;
  } catch (error) {
    throw new UserError(EXIT.load, `${title} can't be built: ${errorText(error)}`);
  }
  throw new UserError(EXIT.load, `${title} can't be built: its build must return cluster(...) or model(...).`);
}
