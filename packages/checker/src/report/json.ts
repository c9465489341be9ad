import { keyOf } from "../properties.ts";
import type { Outcome } from "../expectation.ts";
import type { RunResult } from "../run.ts";
import type { ParameterValues } from "../spec.ts";
import { warningsOf } from "./warnings.ts";

/** A run's result as one line of JSON. Scripts rely on its fields. */
export function resultJson(
  spec: string,
  model: string,
  parameters: ParameterValues,
  result: RunResult,
  { differences }: Outcome,
  traceFiles: ReadonlyMap<string, string>,
  pictures: ReadonlyMap<string, object>,
): string {
  const { verdict, distinct, generated, depth, seconds, limit, failure, collisionProbability, isConstrained } = result;
  return JSON.stringify({
    spec,
    model,
    parameters,
    verdict: verdict === "failed" ? "incomplete" : verdict,
    distinct,
    generated,
    depth,
    seconds: Number(seconds.toFixed(3)),
    workers: result.workers,
    properties: result.properties.map((property) => {
      const { name, kind, verdict: propertyVerdict, isBounded, valency } = property;
      const trace = propertyVerdict === "violated" ? traceFiles.get(keyOf(property)) : undefined;
      const bounded = isBounded === true ? { bounded: true } : {};
      return {
        name,
        kind,
        verdict: propertyVerdict,
        ...bounded,
        ...(property.keepsMessages === true ? { keepsMessages: true } : {}),
        ...(trace === undefined ? {} : { trace }),
        ...(valency === undefined ? {} : { valency }),
        ...pictures.get(keyOf(property)),
      };
    }),
    ...(limit === null ? {} : { limit }),
    ...(failure === null ? {} : { error: failure.error.message }),
    ...(result.reduction === null ? {} : { reduced: result.reduction.on, notReduced: result.reduction.off }),
    ...(differences.length === 0 ? {} : { differences }),
    ...(warningsOf(result).length === 0 ? {} : { warnings: warningsOf(result) }),
    ...(isConstrained ? { constrained: true } : {}),
    ...(result.hasPrefix === true ? { prefix: true } : {}),
    collisionProbability: collisionProbability.optimistic,
  });
}
