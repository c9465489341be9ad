/**
 * Models that were explored to their end in this run. They show that a mutant's property holds without its edit, so that need not
 * be searched again.
 */

import { isDeepStrictEqual } from "node:util";
import { isComplete } from "../run.ts";
import type { ParameterValues } from "../spec.ts";
import type { Job, JobResult } from "./jobs.ts";

export interface ProvedModel {
  readonly parameters: ParameterValues;
  /** The names of the properties that hold, or are reached. */
  readonly properties: readonly string[];
}

export class ProvedModels {
  readonly #models = new Map<string, ProvedModel[]>();

  /** Those of a mutant's spec. */
  of(job: Job): readonly ProvedModel[] {
    return job.type === "mutant" ? (this.#models.get(job.files.specFile) ?? []) : [];
  }

  /** Notes the result of a model. One that a constraint bounds counts too, since the mutant's search has the same bounds. */
  add({ files: { specFile } }: Job, { parameters, result }: JobResult): void {
    if (!isComplete(result)) return;
    // A mutant names its property without the kind, so all of that name count.
    const bad = result.properties.filter(({ verdict }) => verdict !== "holds" && verdict !== "reached");
    const good = result.properties.filter(({ name }) => !bad.some((other) => other.name === name));
    const proved = { parameters, properties: good.map(({ name }) => name) };
    this.#models.set(specFile, [...(this.#models.get(specFile) ?? []), proved]);
  }
}

/** Whether one of these models shows that the property holds under these parameters. */
export function isProved(models: readonly ProvedModel[], parameters: ParameterValues, property: string): boolean {
  return models.some((model) => model.properties.includes(property) && isDeepStrictEqual(model.parameters, parameters));
}
