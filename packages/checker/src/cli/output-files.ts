import { readFileSync, statSync } from "node:fs";
import { isScript } from "../catalog/catalog.ts";
import { EXIT, UserError } from "../exit.ts";
import { realPlace } from "../folders.ts";

/** The flags that name a file to be replaced. */
const FLAGS = ["trace", "html", "svg", "mermaid", "results", "junit"] as const;

export type OutputFiles = { readonly [Flag in (typeof FLAGS)[number] | "checkpoint"]?: string };

const MANIFEST = /(?:^|[./\\])manifest\.json$/;
/** A recording, or one of its parts. */
const RECORDING = /\.ndjson(?:\.\d+)?$/;

/**
 * A user who takes `--trace` for a switch gives it the name of a spec.
 *
 * @param words the command's other arguments
 * @throws UserError if the output would replace one of these, a script, a manifest, a recording, the checkpoint or a document
 */
export function rejectInputAsOutput(options: OutputFiles, command: string, words: readonly string[]): void {
  const isInput = (file: string): boolean =>
    isScript(file) ||
    MANIFEST.test(file) ||
    (command === "recording" && RECORDING.test(file)) ||
    [...words, options.checkpoint].some((word) => isSame(word, file));
  for (const flag of FLAGS) {
    const file = options[flag];
    if (file === undefined) continue;
    // Results are first saved before the search. Traces and pictures are saved after it has removed its checkpoint.
    const isShared = (flag === "results" || flag === "junit") && isSame(options.checkpoint, file);
    if (!isShared && !(hasContent(file) && (isInput(file) || isDocument(file)))) continue;
    throw new UserError(
      EXIT.usage,
      `--${flag} would overwrite ${file}. After --${flag}, name another file for the output.`,
    );
  }
}

function isSame(word: string | undefined, file: string): boolean {
  return word !== undefined && realPlace(word) === realPlace(file);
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
  if (!file.endsWith(".md")) return false;
  try {
    return !/^\s*(?:$|(?:```mermaid\s+)?sequenceDiagram)/.test(readFileSync(file, "utf8"));
  } catch {
    // What can't be read is not known to be a diagram.
    return true;
  }
}
