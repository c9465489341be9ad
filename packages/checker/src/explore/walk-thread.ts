/** The thread that computes states for the page. A function of the spec that does not return stops neither the server nor the search. */

import { parentPort, workerData } from "node:worker_threads";
import { errorText } from "@quorate/core/words";
import { returnsWithin } from "../call-timeout.ts";
import { loadedFiles } from "../catalog/loaded-files.ts";
import { EXIT, UserError } from "../exit.ts";
import { open, SubjectError } from "../run.ts";
import { buildSpec } from "../run-spec.ts";
import { lastCall } from "../values/purity.ts";
import { failureOf } from "../workers/thread.ts";
import type { Failure } from "../workers/thread.ts";
import type { Place, PlaceRequest } from "./messages.ts";
import { Walk } from "./walk.ts";
import { load } from "./work.ts";
import type { Work } from "./work.ts";

export interface WalkRequest extends PlaceRequest {
  readonly id: number;
}

export type WalkMessage =
  | { readonly type: "ready"; readonly title: string; readonly about: string; readonly files?: readonly string[] }
  | { readonly type: "place"; readonly id: number; readonly place: Place }
  /** The state can't be computed. */
  | { readonly type: "fault"; readonly id: number; readonly text: string }
  | Failure;

/** The time that one state may take: the user waits for it. */
const MILLISECONDS_MAX = 10_000;

const post = (message: WalkMessage): void => parentPort?.postMessage(message);

/** @throws UserError if the function does not return in time */
function inTime<T>(compute: () => T): T {
  const results: T[] = [];
  const hasReturned = returnsWithin(MILLISECONDS_MAX, () => void results.push(compute()));
  const [result] = results;
  if (hasReturned && result !== undefined) return result;
  throw new UserError(EXIT.evaluation, `${lastCall.name} has not returned for ${MILLISECONDS_MAX / 1000} s`);
}

try {
  const { title, spec, parameters } = await load(workerData as Work);
  const subject = buildSpec(title, spec, parameters);
  const walk = inTime(() => new Walk(open(subject, undefined), subject.kind === "cluster"));
  if (walk.fault !== "") {
    throw new UserError(EXIT.evaluation, `${title}: ${walk.fault}.`);
  }
  parentPort?.on("message", ({ id, ...request }: WalkRequest) => {
    try {
      post({ type: "place", id, place: inTime(() => walk.place(request)) });
    } catch (error) {
      post({ type: "fault", id, text: errorText(error) });
    }
  });
  post({ type: "ready", title, about: spec.about, files: await loadedFiles() });
} catch (error) {
  post(failureOf(error instanceof SubjectError ? new UserError(EXIT.load, error.message) : error));
}
