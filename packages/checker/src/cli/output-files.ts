import { existsSync } from "node:fs";
import { isScript } from "../catalog/catalog.ts";
import { EXIT, UserError } from "../exit.ts";

/** The flags that name a file to be replaced. */
const FLAGS = ["trace", "html", "svg", "mermaid", "results", "junit"] as const;

export type OutputFiles = { readonly [Flag in (typeof FLAGS)[number]]?: string };

/**
 * Who takes `--trace` for a switch gives it the name of a spec.
 *
 * @throws UserError if the output would replace a script or a manifest
 */
export function rejectSourcesAsOutput(options: OutputFiles): void {
  for (const flag of FLAGS) {
    const file = options[flag];
    if (file === undefined || !(isScript(file) || /(?:^|[./\\])manifest\.json$/.test(file)) || !existsSync(file))
      continue;
    throw new UserError(EXIT.usage, `--${flag} would overwrite ${file}. After --${flag}, name a file for the output.`);
  }
}
