import { EXIT } from "../../exit.ts";
import { keyOf } from "../../properties.ts";
import * as json from "../../report/json.ts";
import type { RunResult } from "../../run.ts";
import type { ParameterValues } from "../../spec.ts";

export * from "../../report/json.ts";

type TraceFiles = ReadonlyMap<string, string>;
type Short = [spec: string, model: string, parameters: ParameterValues, result: RunResult, traceFiles: TraceFiles];

/** Can also be called without an outcome and pictures, and with the files by their properties' names. */
export function resultJson(...given: Short | Parameters<typeof json.resultJson>): string {
  if (given.length !== 5) return json.resultJson(given[0], given[1], given[2], given[3], given[4], given[5], given[6]);
  const [spec, model, parameters, result, byName] = given;
  const files = new Map(byName);
  for (const property of result.properties) {
    const file = byName.get(property.name);
    if (file !== undefined) files.set(keyOf(property), file);
  }
  return json.resultJson(spec, model, parameters, result, { exitCode: EXIT.ok, differences: [] }, files, new Map());
}
