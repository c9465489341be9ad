/**
 * The places of everything in a drawing. Time goes down and each lane is a vertical line, as in Lamport's space-time diagrams.
 * A card ends above the next one on its lane; cards of different lanes may stand side by side.
 */

import { largest } from "../extremes.ts";
import { arrowPaths } from "./arrows.ts";
import type { ArrowPath } from "./arrows.ts";
import { columnsOf, contentText, fitted, fittedContent } from "./columns.ts";
import type { Card, CardKind, Diagram, Entry, Lane, Span } from "./diagram.ts";
import { shortNames } from "./short-names.ts";
import { CHARACTER, HALF, hasSymbol, LINE, PADDING } from "./sizes.ts";
import { laneWidths } from "./widths.ts";
import type { Medium } from "./widths.ts";

/** From one step's first line to the next one's, at least. */
const STEP = 34;
const BETWEEN_CARDS = 10;
const GUTTER = 40;
const LOOP_GUTTER = 26;
const LINES_MAX = 3;
const LINES_OF_STATE_MAX = 6;

export interface PlacedLane extends Lane {
  /** The name as far as there is room for it. */
  readonly shortName: string;
  readonly left: number;
  readonly middle: number;
  readonly right: number;
}

export interface PlacedCard {
  readonly lane: number;
  readonly kind: CardKind;
  readonly left: number;
  readonly top: number;
  readonly width: number;
  readonly height: number;
  readonly title: string;
  readonly content: string;
  readonly lines: readonly Entry[];
  /** All of it, for a tooltip; null if nothing is cut off. */
  readonly full: string | null;
}

export interface PlacedStep {
  /** The middle of the step's first line. */
  readonly y: number;
  readonly cards: readonly PlacedCard[];
  readonly band: string | null;
}

export interface Layout {
  readonly width: number;
  readonly height: number;
  readonly gutter: number;
  readonly lanes: readonly PlacedLane[];
  readonly steps: readonly PlacedStep[];
  readonly arrows: readonly ArrowPath[];
  readonly spans: readonly (Span & { readonly top: number; readonly bottom: number })[];
  /** The state that breaks the property, below the last step. */
  readonly ending: { readonly y: number; readonly cards: readonly PlacedCard[] } | null;
  readonly loop: { readonly from: number; readonly to: number } | null;
}

/** @param available the width that the drawing should have; it is wider if its texts could not be read otherwise */
export function layoutOf(diagram: Diagram, available: number, medium: Medium = "page"): Layout {
  const gutter = GUTTER + (diagram.loop === null ? 0 : LOOP_GUTTER);
  const { lanes, width } = placeLanes(diagram, gutter, available, medium);
  const bottoms = lanes.map(() => 0);
  let y = HALF + 4 - STEP;
  const steps = diagram.steps.map(({ cards, band }): PlacedStep => {
    const below = band === null ? cards.map(({ lane }) => bottoms[lane] ?? 0) : bottoms;
    y = Math.max(y + STEP, largest(below) + BETWEEN_CARDS + HALF);
    const placed = cards.map((card) => placeCard(card, lanes, y, LINES_MAX));
    for (const { lane, top, height } of placed) bottoms[lane] = top + height;
    if (band !== null) bottoms.fill(y + HALF);
    return { y, cards: placed, band };
  });
  const arrows = arrowPaths(diagram.arrows, lanes, steps);
  let bottom = Math.max(y + HALF, largest(bottoms)) + BETWEEN_CARDS;
  const lastStep = bottom;
  const ending = placeEnding(diagram, lanes, bottom);
  for (const { top, height } of ending?.cards ?? []) bottom = Math.max(bottom, top + height + BETWEEN_CARDS);
  if (diagram.loop !== null) bottom += STEP;
  const yOf = (step: number): number => steps[step]?.y ?? lastStep;
  return {
    width,
    height: Math.ceil(bottom + 2),
    gutter,
    lanes,
    steps,
    arrows,
    spans: diagram.spans.map((span) => ({ ...span, top: yOf(span.first), bottom: yOf(span.last + 1) })),
    ending,
    loop: diagram.loop === null ? null : { from: lastStep + HALF, to: yOf(diagram.loop) },
  };
}

function placeLanes(
  diagram: Diagram,
  gutter: number,
  available: number,
  medium: Medium,
): { readonly lanes: readonly PlacedLane[]; readonly width: number } {
  const { widths, gap } = laneWidths(diagram, available - gutter, medium);
  const names = shortNames(
    diagram.lanes.map(({ name }) => name),
    widths.map((width) => Math.round((width - 2 * PADDING) / CHARACTER)),
  );
  let left = gutter + gap / 2;
  const lanes = diagram.lanes.map((lane, at): PlacedLane => {
    const width = widths[at] ?? 0;
    const shortName = names[at] ?? lane.name;
    const placed = { ...lane, shortName, left, middle: left + width / 2, right: left + width };
    left += width + gap;
    return placed;
  });
  // Sums of fractions may exceed the available width a little, and a whole pixel more would need a scroll bar.
  return { lanes, width: Math.ceil(left - gap / 2 - 0.01) };
}

function placeEnding({ finding }: Diagram, lanes: readonly PlacedLane[], bottom: number): Layout["ending"] {
  if (finding === null || finding.state.length === 0) return null;
  const y = bottom + HALF;
  return { y, cards: finding.state.map((card) => placeCard(card, lanes, y + 2 * HALF + 4, LINES_OF_STATE_MAX)) };
}

function placeCard(card: Card, lanes: readonly PlacedLane[], y: number, linesMax: number): PlacedCard {
  const { lane, kind, title, content, lines } = card;
  const { left = 0, right = 0 } = lanes[lane] ?? {};
  const columns = Math.round((right - left - 2 * PADDING) / CHARACTER);
  const shown = lines.length > linesMax ? lines.slice(0, linesMax - 1) : lines;
  const more: readonly Entry[] = lines.length > linesMax ? [[`+${lines.length - shown.length} more`, ""]] : [];
  const room = columns - (hasSymbol(kind) ? 2 : 0);
  const shortTitle = fitted(title, room);
  const rest = room - columnsOf(title) - 1;
  // A choice is clear from its values alone.
  const values = contentText(content.map(([, text]): Entry => ["", text]));
  const isChoice = kind === "action" && columnsOf(contentText(content)) > rest && columnsOf(values) <= rest;
  const shortContent = isChoice ? values : fittedContent(content, rest);
  const shortLines = [...shown, ...more].map((line) => fittedEntry(line, columns));
  const allContent = contentText(content);
  const isWhole =
    shortTitle === title && shortContent === allContent && shortLines.every((line, at) => isSame(line, lines[at]));
  const rows = (title === "" ? 0 : 1) + shortLines.length;
  return {
    lane,
    kind,
    left,
    top: y - HALF,
    width: right - left,
    height: 2 * HALF + LINE * Math.max(0, rows - 1),
    title: shortTitle,
    content: shortContent,
    lines: shortLines,
    full: isWhole ? null : [`${title} ${allContent}`.trim(), ...lines.map((line) => line.join(" "))].join("\n").trim(),
  };
}

/** A change in the longest form that fits: without the fields around it, without the old value, or cut. */
function fittedEntry([name, text]: Entry, columns: number): Entry {
  const leaf = name.slice(name.lastIndexOf(".") + 1);
  const now = text.replace(/^.* → /, "");
  const forms: readonly Entry[] = [
    [name, text],
    [leaf, text],
    [name, now],
    [leaf, now],
  ];
  const fits = forms.find((form) => columnsOf(form.join(" ").trim()) <= columns);
  if (fits !== undefined) return fits;
  const short = fitted(leaf, Math.max(columns - 1 - columnsOf(now), Math.floor(columns / 2)));
  return [short, now === "" ? "" : fitted(now, Math.max(columns - 1 - columnsOf(short), 1))];
}

function isSame(line: Entry, other: Entry | undefined): boolean {
  return other !== undefined && line[0] === other[0] && line[1] === other[1];
}
