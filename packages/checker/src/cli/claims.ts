/** Finds misspelt properties in the claims of a spec's matrix. */

import { didYouMean } from "@quorate/core/words";
import { readManifest } from "../catalog/catalog.ts";
import type { SpecFiles } from "../catalog/catalog.ts";
import { cellSettings, modelSetting } from "../catalog/settings.ts";
import type { Cluster } from "../cluster/cluster.ts";
import { EXIT, UserError } from "../exit.ts";
import type { Model } from "../model/model.ts";
import { PROPERTY_KINDS } from "../properties.ts";
import { buildSpec } from "../run-spec.ts";
import type { Spec } from "../spec.ts";

/**
 * Looks at all models of the spec, also those that will not run here: a property may exist in some of them only.
 *
 * @throws UserError if a claim names a property that no model has
 */
export function rejectUnknownClaims(files: SpecFiles, spec: Spec): void {
  const claims = Object.entries(spec.matrix?.claims ?? {});
  const missing = new Set(claims.flatMap(([, names]) => names));
  const manifest = readManifest(files);
  const settings =
    manifest === null
      ? cellSettings(spec, files.name).map((cell) => () => cell)
      : Object.keys(manifest.models).map((model) => () => modelSetting(spec, manifest, files.name, model));
  const known = new Set<string>();
  let fault: unknown = null;
  for (const setting of settings) {
    if (missing.size === 0) return;
    try {
      const { model, parameters } = setting();
      for (const name of propertyNames(buildSpec(`${files.name}:${model}`, spec, parameters))) {
        known.add(name);
        missing.delete(name);
      }
    } catch (error) {
      fault ??= error;
    }
  }
  for (const [claim, names] of claims) {
    const name = names.find((own) => missing.has(own));
    if (name === undefined) continue;
    // A model that can't be built may be the one with the property.
    if (fault !== null) throw fault;
    const why = `${files.name}: matrix.claims.${claim} names ${name}, which is not a property of any of its models.`;
    const others = known.size === 0 ? "They have no properties." : `Their properties are ${[...known].join(", ")}.`;
    throw new UserError(EXIT.load, `${why}${didYouMean(name, [...known])} ${others}`);
  }
}

function propertyNames(subject: Cluster | Model): readonly string[] {
  const { options } = subject;
  const { deadlock = subject.kind === "model" ? "forbidden" : "allowed" } = options;
  return [
    ...PROPERTY_KINDS.flatMap((kind) => (kind === "deadlock" ? [] : Object.keys(options[kind] ?? {}))),
    ...(subject.kind === "cluster" ? Object.keys(subject.options.nodeSteps ?? {}) : []),
    ...(deadlock === "forbidden" ? ["deadlock"] : []),
  ];
}
