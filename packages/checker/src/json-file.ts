import { readFileSync } from "node:fs";

/** The text of a JSON file, without the byte order mark that some editors and PowerShell put first. */
export function readJsonText(file: string): string {
  return new TextDecoder().decode(readFileSync(file));
}
