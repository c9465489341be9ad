/** A drawing as an SVG file that stands alone, for documents. */

import { fitted, wrapped } from "./columns.ts";
import type { Diagram } from "./diagram.ts";
import { drawnParts, HEADER_HEIGHT } from "./draw.ts";
import { layoutOf } from "./layout.ts";
import { element } from "./markup.ts";
import { CHARACTER, LINE } from "./sizes.ts";
import { STYLE } from "./style.ts";

const MARGIN = 12;
const SENTENCE_LINE = 20;
/** The width of a letter in the heading, at most. */
const LETTER = 8.6;
const HEADING_WIDTH_MIN = 480;
const CODE_LINES_MAX = 12;

/** @param available the width in pixels that it should have; it is wider if a model's values need that */
export function pictureOf(diagram: Diagram, available: number): string {
  const { finding } = diagram;
  const layout = layoutOf(diagram, available - 2 * MARGIN, "still");
  const inner = Math.max(layout.width, finding === null ? 0 : HEADING_WIDTH_MIN);
  const sentence = wrapped(finding?.sentence ?? "", Math.floor(inner / LETTER));
  const code = (finding?.code?.split("\n") ?? []).slice(0, CODE_LINES_MAX);
  const codeTop = MARGIN + SENTENCE_LINE * sentence.length;
  const top = finding === null ? MARGIN : codeTop + LINE * code.length + MARGIN / 2;
  const width = inner + 2 * MARGIN;
  const height = top + HEADER_HEIGHT + layout.height + MARGIN;
  const x = MARGIN + 2;
  const heading = [
    ...sentence.map((line, at) => element("text", { class: "heading", x, y: MARGIN + 16 + SENTENCE_LINE * at }, line)),
    ...code.map((line, at) =>
      element("text", { class: "code", x, y: codeTop + 14 + LINE * at }, fitted(line, Math.floor(inner / CHARACTER))),
    ),
  ];
  const picture = element(
    "svg",
    { xmlns: "http://www.w3.org/2000/svg", class: "diagram", width, height, viewBox: `0 0 ${width} ${height}` },
    element("title", {}, finding?.sentence ?? "A path through the state space"),
    element(
      "style",
      {},
      `${STYLE}.diagram .paper { fill: var(--paper); }
.diagram .heading { fill: var(--bad); font: 700 15px system-ui, sans-serif; }
.diagram .code { fill: var(--muted); }
.diagram [data-step] { cursor: auto; }`,
    ),
    element("rect", { class: "paper", width, height, rx: 8 }),
    finding === null ? [] : heading,
    element("g", { transform: `translate(${MARGIN} ${top})` }, drawnParts(layout, finding)),
  );
  return `${picture.text}\n`;
}
