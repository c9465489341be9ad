import { readFileSync, statSync } from "node:fs";
import { resolve } from "node:path";
import { isScript } from "../catalog/catalog.ts";
import { EXIT, UserError } from "../exit.ts";

/** The flags that name a file to be replaced. */
const FLAGS = ["trace", "html", "svg", "mermaid", "results", "junit"] as const;

export type OutputFiles = { readonly [Flag in (typeof FLAGS)[number]]?: string };

/** Manifests, and recordings with their parts. */
const INPUT = /(?:^|[./\\])manifest\.json$|\.ndjson(?:\.\d+)?$/;

/**
 * Who takes `--trace` for a switch gives it the name of a spec.
 *
 * @param words the command's other arguments
 * @throws UserError if the output would replace a file that this command does not write
 */
export function rejectInputAsOutput(options: OutputFiles, words: readonly string[]): void {
  for (const flag of FLAGS) {
    const file = options[flag];
    if (file === undefined || !hasContent(file)) continue;
    const isInput = isScript(file) || INPUT.test(file) || words.some((word) => resolve(word) === resolve(file));
    if (!isInput && !(flag === "mermaid" && isDocument(file))) continue;
    throw new UserError(EXIT.usage, `--${flag} would overwrite ${file}. After --${flag}, name a file for the output.`);
  }
}

function hasContent(file: string): boolean {
  try {
    const stats = statSync(file);
    return stats.isFile() && stats.size > 0;
  } catch {
    // If it can't be written either, that is reported later.
    return false;
  }
}

/** Markdown other than an earlier diagram. The new one would not be inserted there. */
function isDocument(file: string): boolean {
  return file.endsWith(".md") && !readFileSync(file, "utf8").startsWith("sequenceDiagram");
}
