/** Options of `run` that exclude each other, or that a model has no use for. */

import { existsSync, mkdtempSync, rmdirSync, statSync } from "node:fs";
import { join } from "node:path";
import { errorText } from "@quorate/core/words";
import type { Cluster } from "../cluster/cluster.ts";
import type { Model } from "../model/model.ts";
import type { Console } from "../report/console.ts";
import { EXIT, UserError } from "../exit.ts";
import type { RunOptions } from "./run-command.ts";

/** @throws UserError if options exclude each other, or don't fit the number of models */
export function rejectCombinations(options: RunOptions, models: number): void {
  const { checkpoint, disk, trace, continue: isContinued = false, reduce = false, workers = 1 } = options;
  const reject = (reason: string): never => {
    throw new UserError(EXIT.usage, reason);
  };
  if (checkpoint !== undefined && models > 1) {
    reject(`--checkpoint names one file, and ${models} models are to run; name one model.`);
  }
  if (checkpoint !== undefined && workers > 1) reject("--checkpoint works with one worker only.");
  if (isContinued && workers > 1) reject("--continue works with one worker only.");
  if (isContinued && checkpoint !== undefined)
    reject("--continue searches several times, and --checkpoint saves one search.");
  if (isContinued && trace !== undefined)
    reject("--trace names one file, and --continue may find several counterexamples.");
  if (reduce && (workers > 1 || checkpoint !== undefined || disk !== undefined)) {
    reject("--reduce works with one worker only, and without --checkpoint and --disk.");
  }
  if (disk !== undefined && workers > 1) reject("--disk works with one worker only.");
  if (options.symmetry === true && (workers > 1 || checkpoint !== undefined || disk !== undefined)) {
    reject("--symmetry works with one worker only, and without --checkpoint and --disk.");
  }
  if (disk !== undefined && !(existsSync(disk) && statSync(disk).isDirectory()))
    reject(`There is no folder ${disk} for --disk.`);
  if (disk !== undefined) tryToWriteTo(disk);
}

/** Otherwise this would only be noticed when the memory is full. */
function tryToWriteTo(folder: string): void {
  try {
    rmdirSync(mkdtempSync(join(folder, "quorate-check-")));
  } catch (error) {
    throw new UserError(EXIT.usage, `The search can't write to the folder ${folder} of --disk: ${errorText(error)}`);
  }
}

/**
 * Whether a model has to be explored by one worker in memory: properties of whole runs need the graph of all states in one place.
 * Says so if the options ask for something else.
 *
 * @throws UserError if the search is to be saved, which is then impossible
 */
export function needsOnePlace(
  console: Console,
  title: string,
  build: () => Cluster | Model,
  { workers = 1, disk, checkpoint }: RunOptions,
): boolean {
  if (workers === 1 && disk === undefined && checkpoint === undefined) return false;
  const { eventually = {}, leadsTo = {}, alwaysPossible = {}, valency = {} } = build().options;
  const [claim] = [eventually, leadsTo, alwaysPossible, valency].flatMap((properties) => Object.keys(properties));
  if (claim === undefined) return false;
  const reason = `${claim} is about whole runs`;
  if (checkpoint !== undefined) {
    throw new UserError(EXIT.usage, `${title} can't be saved, since ${reason}: run it without --checkpoint.`);
  }
  const how = disk === undefined ? "one worker explores this model" : "this model is explored in memory alone";
  console.note(`quorate-check: ${how}, since ${reason}.`);
  return true;
}
