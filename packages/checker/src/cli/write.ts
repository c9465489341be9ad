import { closeSync, openSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";
import { errorText } from "@quorate/core/words";
import { makeFolder } from "../folders.ts";

/** Writes a file piece by piece, and makes its folder. @returns the reason if it can't be written, else null */
export function write(file: string, pieces: Iterable<string>): string | null {
  try {
    makeFolder(dirname(file));
    const opened = openSync(file, "w");
    try {
      for (const piece of pieces) writeFileSync(opened, piece);
    } finally {
      closeSync(opened);
    }
    return null;
  } catch (error) {
    return errorText(error);
  }
}
