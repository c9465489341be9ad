import { isPath } from "../catalog/catalog.ts";
import { EXIT, UserError } from "../exit.ts";
import { commandLine, quoted } from "../report/command-line.ts";

/**
 * Separates specs from assignments, since several assignments may follow one `--set`. A word `name=value` is an assignment; a
 * path of that form must begin with `./` or end in `.ts`.
 *
 * @param folder the folder of `--specs`
 * @param line the whole command line. Only it shows the order of the assignments, of which the last one counts.
 */
export function separateWords(
  words: readonly string[],
  set: readonly string[],
  folder?: string,
  line: readonly string[] = process.argv,
): { readonly specs: readonly string[]; readonly assignments: readonly string[] } {
  const more = words.filter((word) => /^[A-Za-z_][\w-]*=/.test(word) && !isPath(word));
  const specs = words.filter((word) => !more.includes(word));
  const [first] = more;
  if (first !== undefined && set.length === 0) {
    throw new UserError(EXIT.usage, `${first} is not a spec; a parameter is given as --set ${quoted(first)}.`);
  }
  if (specs.length === 0) {
    throw new UserError(EXIT.usage, `No spec is named. \`${commandLine(["list"], folder)}\` shows them.`);
  }
  const placeOf = (word: string): number => line.findLastIndex((own) => own === word || own === `--set=${word}`);
  return { specs, assignments: [...set, ...more].toSorted((a, b) => placeOf(a) - placeOf(b)) };
}
