/** Finds the protocols to compare: the files `comparison.ts` below the folder of specs, or the same in JavaScript. */

import { EXIT, UserError } from "../exit.ts";
import type { Comparison } from "../comparison/comparison-spec.ts";
import { exportsOf } from "./exported.ts";
import { scriptsNamed } from "./files.ts";
import { hintOnOwnSpecs } from "./installed-specs.ts";

/**
 * By the names of the protocols.
 *
 * @throws UserError if there are none, or a file has another content
 */
export async function findComparisons(root: string): Promise<readonly Comparison[]> {
  const exported = await exportsOf(scriptsNamed(root, "comparison"), "comparison");
  const found = exported.map(({ file, value }) => asComparison(file, value));
  if (found.length > 0) return found.sort((a, b) => (a.protocol < b.protocol ? -1 : 1));
  throw new UserError(
    EXIT.load,
    `There is no comparison.ts below ${root}, so there are no protocols to compare.${hintOnOwnSpecs(root)}`,
  );
}

function asComparison(file: string, value: unknown): Comparison {
  if (typeof value === "object" && value !== null && "kind" in value && value.kind === "comparison") {
    return value as Comparison;
  }
  throw new UserError(EXIT.load, `${file} must end in \`export default comparison({ ... })\`.`);
}
