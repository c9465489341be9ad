/** The width of texts in a fixed-width font, which is the same in Node and in every browser. */

import type { Entry } from "./diagram.ts";

let segmenter: Intl.Segmenter | null = null;

/** Makes the segmenter at the first call, since that would delay each command. */
function segmentsOf(text: string): Intl.Segments {
  return (segmenter ??= new Intl.Segmenter(undefined, { granularity: "grapheme" })).segment(text);
}

/** From here on, characters are drawn with the width of two: those of East Asia, and emoji. */
const WIDE = 0x2e80;

function columnsOfOne(grapheme: string): number {
  const isWide = (grapheme.codePointAt(0) ?? 0) >= WIDE || grapheme.includes("\ufe0f");
  return isWide ? 2 : 1;
}

/** Whether each character of a text takes one column, as in most texts. Finding its graphemes takes long. */
function isPlain(text: string): boolean {
  return /^[\u0020-\u02ff→−…]*$/.test(text);
}

export function graphemesOf(text: string): readonly string[] {
  return Array.from(segmentsOf(text), ({ segment }) => segment);
}

export function columnsOf(text: string): number {
  if (isPlain(text)) return text.length;
  let columns = 0;
  for (const { segment } of segmentsOf(text)) columns += columnsOfOne(segment);
  return columns;
}

/** The text, or its beginning and an ellipsis if it is longer than `columns`. */
export function fitted(text: string, columns: number): string {
  if (text.length <= columns && isPlain(text)) return text;
  let taken = 0;
  let length = 0;
  let lengthBefore = 0;
  for (const { segment } of segmentsOf(text)) {
    taken += columnsOfOne(segment);
    if (taken > columns) return `${text.slice(0, lengthBefore)}…`;
    length += segment.length;
    if (taken < columns) lengthBefore = length;
  }
  return text;
}

/** The text in lines of at most `columns`, unless a word is longer. */
export function wrapped(text: string, columns: number): readonly string[] {
  return text.split(" ").reduce<readonly string[]>((lines, word) => {
    const [last, ...before] = lines.toReversed();
    const longer = last === undefined ? word : `${last} ${word}`;
    return last === undefined || columnsOf(longer) <= columns ? [...before.toReversed(), longer] : [...lines, word];
  }, []);
}

/** A message's content on one line. */
export function contentText(content: readonly Entry[]): string {
  return content.map(([name, text]) => (name === "" ? text : `${name}: ${text}`)).join(", ");
}

/** The content's first fields that fit, each of them whole. Empty ones are left out if there is no room for all. */
export function fittedContent(content: readonly Entry[], columns: number): string {
  const whole = contentText(content);
  if (columnsOf(whole) <= columns) return whole;
  const filled = content.filter(([, text]) => !["", '""', "[]", "{}"].includes(text));
  for (let length = filled.length; length > 0; length--) {
    const text = `${contentText(filled.slice(0, length))}, …`;
    if (columnsOf(text) <= columns) return text;
  }
  return "";
}
