/** Commands that a report prints for the user to copy. */

/** @param specs the folder of `--specs`, if the user named one: the printed command needs it too */
export function commandLine(words: readonly string[], specs: string | undefined): string {
  const all = [...words, ...(specs === undefined ? [] : ["--specs", specs])];
  return ["npx quorate-check", ...all.map(quoted)].join(" ");
}

/** A backslash separates folders on Windows; other shells would remove it. */
const PLAIN = process.platform === "win32" ? /^[\w./:@%+=,\\-]+$/ : /^[\w./:@%+=,-]+$/;

/** Quotes a word for a shell. */
export function quoted(word: string): string {
  return PLAIN.test(word) ? word : `'${word.replaceAll("'", `'\\''`)}'`;
}
