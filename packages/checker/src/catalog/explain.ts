import { errorText } from "@quorate/core/words";
import * as z from "zod";

/**
 * The faults of a manifest or a trace, one a line, each with its place.
 *
 * @param text of the file. Older versions of Node name only the position of a fault in JSON, and no line
 */
export function explainManifestError(error: unknown, text = ""): string {
  if (error instanceof z.ZodError) {
    return error.issues.map(({ path, message }) => `\n  ${path.join(".") || "(the whole)"}: ${message}`).join("");
  }
  const message = errorText(error);
  const [, position] = / at position (\d+)$/.exec(message) ?? [];
  if (position === undefined || text === "") return message;
  return `${message} (line ${text.slice(0, Number(position)).split("\n").length})`;
}
