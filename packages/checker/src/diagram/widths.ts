/** The widths of lanes: as their texts need, or narrower if there is no room for that. */

import { columnsOf, contentText } from "./columns.ts";
import type { Card, Diagram, Lane } from "./diagram.ts";
import { CHARACTER, hasSymbol, PADDING } from "./sizes.ts";

/** In characters. Longer texts are cut, and shown in full for the step that is selected. */
const COLUMNS_MAX = 27;
const COLUMNS_MIN = 14;
/** The choices of a model's actions tell who does what, and histories who got which answer, so they need more room than others. */
const COLUMNS_MIN_OF_ACTIONS = 20;
/** With many lanes, it is worth more to see them side by side. */
const COLUMNS_MIN_OF_MANY = 9;
const MANY = 7;
/** A still picture can't show a step in full, and a model's picture consists of its values. So these get more room. */
const COLUMNS_MAX_OF_STILL = 48;
/** The space for arrows between two lanes. */
const GAP_MIN = 26;
const GAP_MAX = 72;

/** Where a drawing is shown: on a page, which shows the selected step in full, or as a still picture. */
export type Medium = "page" | "still";

export function laneWidths(
  diagram: Diagram,
  available: number,
  medium: Medium,
): { readonly widths: readonly number[]; readonly gap: number } {
  const { lanes } = diagram;
  const wanted = wantedColumns(diagram);
  const widthOf = (columns: number): number => columns * CHARACTER + 2 * PADDING;
  const widthsFor = (limit: number): readonly number[] =>
    wanted.map((columns, at) => widthOf(Math.min(columns, Math.max(limit, columnsKept(lanes[at], medium)))));
  const total = (limit: number): number => widthsFor(limit).reduce((sum, width) => sum + width, lanes.length * GAP_MIN);
  const limitMin = lanes.length < MANY ? COLUMNS_MIN : COLUMNS_MIN_OF_MANY;
  let limit = COLUMNS_MAX;
  while (limit > limitMin && total(limit) > available) limit -= 1;
  const widths = widthsFor(limit);
  const left = available - widths.reduce((sum, width) => sum + width, 0);
  return { widths, gap: Math.min(GAP_MAX, Math.max(GAP_MIN, left / lanes.length)) };
}

/** The characters that a lane keeps however narrow the others get. */
function columnsKept(lane: Lane | undefined, medium: Medium): number {
  if (medium === "still" && (lane?.kind === "variable" || lane?.kind === "action")) return COLUMNS_MAX_OF_STILL;
  return lane?.kind === "action" || lane?.kind === "history" ? COLUMNS_MIN_OF_ACTIONS : 0;
}

/** The characters that each lane has room for, if there is enough. All nodes have the same, which is calmer to look at. */
function wantedColumns({ lanes, steps, finding }: Diagram): readonly number[] {
  const columns = lanes.map(({ name }) => Math.max(columnsOf(name), 4));
  for (const card of [...steps.flatMap(({ cards }) => cards), ...(finding?.state ?? [])]) {
    columns[card.lane] = Math.max(columns[card.lane] ?? 0, columnsOfCard(card));
  }
  const ofNodes = columns.filter((_, at) => isNode(lanes[at]));
  const widest = ofNodes.reduce((most, own) => Math.max(most, own), 0);
  return columns.map((own, at) => (isNode(lanes[at]) ? widest : own));
}

function isNode(lane: Lane | undefined): boolean {
  return lane?.kind === "node";
}

function columnsOfCard({ kind, title, content, lines }: Card): number {
  const first =
    columnsOf(title) + (hasSymbol(kind) ? 2 : 0) + (content.length === 0 ? 0 : 1 + columnsOf(contentText(content)));
  return lines.reduce((most, [name, text]) => Math.max(most, columnsOf(name) + 1 + columnsOf(text)), first);
}
