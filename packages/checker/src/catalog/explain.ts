import { errorText } from "@quorate/core/words";
import * as z from "zod";

/** The faults of a manifest or a trace, one a line, each with its place. */
export function explainManifestError(error: unknown): string {
  if (error instanceof z.ZodError) {
    return error.issues.map(({ path, message }) => `\n  ${path.join(".") || "(the whole)"}: ${message}`).join("");
  }
  return errorText(error);
}
