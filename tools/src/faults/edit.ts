/** A change of the node's source. Members run a program that was built with it, and the source itself does not change. */

export type Edit = {
  /** The file, in the sources of packages/node; the text to replace, which must be in it exactly once; and its replacement. */
  readonly file: string;
  readonly find: string;
  readonly replace: string;
};

/** @throws Error if the text is not there exactly once */
export function editOf(source: string, { file, find, replace }: Edit): string {
  const times = source.split(find).length - 1;
  if (times !== 1)
    throw new Error(`The edit no longer applies: the text that it replaces is ${times} times in ${file}:\n${find}`);
  return source.replace(find, () => replace);
}
