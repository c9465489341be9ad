/** The names of lanes as far as there is room for them. Different names stay different. */

import { largest } from "../extremes.ts";
import { columnsOf, fitted, graphemesOf } from "./columns.ts";

/** @param columns the room for each name */
export function shortNames(names: readonly string[], columns: readonly number[]): readonly string[] {
  const short = names.map((name, at) => shortName(name, names, columns[at] ?? 0));
  return names.map((name, at) => {
    const own = short[at] ?? name;
    if (own === name || short.indexOf(own) === short.lastIndexOf(own)) return own;
    // Names may differ in more places than there is room for.
    const number = ` #${at + 1}`;
    return `${fitted(name, (columns[at] ?? 0) - number.length)}${number}`;
  });
}

/** The name's beginning; if another name begins like that too, also the place where they differ: `eu-…ient1`. */
function shortName(name: string, names: readonly string[], columns: number): string {
  const beginning = fitted(name, columns);
  if (beginning === name) return name;
  const alike = names.filter((other) => other !== name && other.startsWith(beginning.slice(0, -1)));
  if (alike.length === 0) return beginning;
  const head = fitted(name, Math.floor(columns / 2));
  const room = columns - columnsOf(head);
  const own = graphemesOf(name);
  const differsAt = largest(alike.map((other) => commonLength(own, graphemesOf(other))));
  const start = own.findIndex((_, at) => at === differsAt || columnsOf(own.slice(at).join("")) <= room);
  return `${head}${fitted(own.slice(start).join(""), room)}`;
}

function commonLength(one: readonly string[], other: readonly string[]): number {
  const at = one.findIndex((grapheme, index) => grapheme !== other[index]);
  return at < 0 ? one.length : at;
}
