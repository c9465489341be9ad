/** The message of an error. Code can throw anything, so other values become their text. */
export function errorText(thrown: unknown): string {
  return thrown instanceof Error ? thrown.message : String(thrown);
}
