/** A layout as SVG. `STYLE` has to be on the same page. Elements with `data-step` belong to that step. */

import type { ArrowPath } from "./arrows.ts";
import type { Finding } from "./diagram.ts";
import type { Layout, PlacedCard, PlacedLane } from "./layout.ts";
import { element } from "./markup.ts";
import type { Markup } from "./markup.ts";
import { HALF, hasSymbol, LINE, PADDING } from "./sizes.ts";
import { symbol } from "./symbols.ts";

export const HEADER_HEIGHT = 38;

/** The number of colours for lanes in `STYLE`. */
const COLOURS = 8;

/** The names of the lanes. They are apart from the rest, so that a page can keep them in view. */
export function drawHeader({ width, lanes }: Layout): Markup {
  const size = { width, height: HEADER_HEIGHT, viewBox: `0 0 ${width} ${HEADER_HEIGHT}` };
  return element("svg", { class: "diagram header", ...size, role: "presentation" }, lanes.map(laneName));
}

/** Everything below the names. */
export function drawBody(layout: Layout, finding: Finding | null): Markup {
  const { width, height } = layout;
  const size = { width, height, viewBox: `0 0 ${width} ${height}` };
  return element("svg", { class: "diagram", ...size, role: "img" }, bodyParts(layout, finding));
}

/** The names, and below them the rest, for a drawing that stands alone. */
export function drawnParts(layout: Layout, finding: Finding | null): readonly Markup[] {
  const body = element("g", { transform: `translate(0 ${HEADER_HEIGHT})` }, bodyParts(layout, finding));
  return [...layout.lanes.map(laneName), body];
}

function bodyParts(layout: Layout, finding: Finding | null): readonly Markup[] {
  const { steps, lanes, arrows, spans, width } = layout;
  const bands = steps.flatMap(({ band, y }, step) => (band === null ? [] : drawBand(layout, band, y, step)));
  return [
    ...steps.map(({ y }, step) => {
      const bottom = steps[step + 1]?.y ?? y + 2 * HALF + 8;
      const place = { x: 0, y: y - HALF - 4, width, height: bottom - y };
      return element("rect", { class: "row", ...place, "data-step": step });
    }),
    ...spans.map(({ kind, lane, top, bottom }) => {
      const { left = 0, right = 0 } = lanes[lane] ?? {};
      const place = { x: left - 6, y: top, width: right - left + 12, height: Math.max(0, bottom - top) };
      return element("rect", { class: kind, ...place });
    }),
    ...lanes.map((lane, at) => drawLine(layout, lane, at)),
    ...steps.map(({ y }, step) =>
      element("text", { class: "number", x: 26, y: y + 4, "data-step": step }, `${step + 1}`),
    ),
    ...arrows.map(drawArrow),
    ...bands,
    ...steps.flatMap(({ cards }, step) => cards.map((card) => drawCard(card, step))),
    ...drawEnding(layout, finding),
    ...drawLoop(layout),
  ];
}

function colourOf(lane: number): string {
  return `lane-${lane % COLOURS}`;
}

function laneName({ name, shortName, middle, left, right, kind }: PlacedLane, at: number): Markup {
  const place = { x: left, y: 6, width: right - left, height: 26, rx: kind === "client" ? 13 : 6 };
  return element(
    "g",
    { class: `name ${kind} ${colourOf(at)}` },
    element("rect", place),
    element("title", {}, name),
    element("text", { x: middle, y: 23 }, shortName),
  );
}

function drawLine({ height, spans, ending, loop }: Layout, { middle, kind }: PlacedLane, at: number): Markup {
  const bottom = ending === null ? height - (loop === null ? 0 : 2 * HALF + 6) : ending.y - 22;
  const downs = spans.filter((span) => span.kind === "down" && span.lane === at);
  const starts = [0, ...downs.map((span) => span.bottom)];
  const parts = starts.map((top, index) => `M${middle} ${top}V${Math.max(top, downs[index]?.top ?? bottom)}`);
  return element("path", { class: `line ${kind}`, d: parts.join("") });
}

function drawCard(card: PlacedCard, step: number | null): Markup {
  const { lane, kind, left, top, width, height, title, content, lines, full } = card;
  const first = top + HALF + 4;
  const x = left + PADDING;
  const titleAt = x + (hasSymbol(kind) ? 16 : 0);
  const texts = lines.map(([name, text], at) =>
    element(
      "text",
      { class: "change", x, y: first + LINE * (at + (title === "" ? 0 : 1)) },
      name === "" ? [] : [element("tspan", { class: "field" }, name), " "],
      element("tspan", { class: "value" }, text),
    ),
  );
  return element(
    "g",
    { class: `card ${kind} ${colourOf(lane)}`, "data-step": step },
    full === null ? [] : [element("title", {}, full)],
    element("rect", { x: left, y: top, width, height, rx: 6 }),
    hasSymbol(kind) ? [symbol(kind, x, top + HALF)] : [],
    element(
      "text",
      { class: "title", x: titleAt, y: first },
      element("tspan", {}, title),
      content === "" ? [] : [" ", element("tspan", { class: "content" }, content)],
    ),
    texts,
  );
}

const HEAD_LENGTH = 9;
const HEAD_HALF = 4;

function drawArrow({ step, lane, points, end, isCopy, text, hasDot }: ArrowPath): Markup {
  const [start = [0, 0], ...others] = points;
  const [x, y] = others.at(-1) ?? start;
  const [beforeX, beforeY] = others.at(-2) ?? start;
  const length = Math.hypot(x - beforeX, y - beforeY) || 1;
  const [dx, dy] = [(x - beforeX) / length, (y - beforeY) / length];
  const path = `M${point(start)}${others.length === 1 ? "L" : "C"}${others.map(point).join(" ")}`;
  const base = [x - dx * HEAD_LENGTH, y - dy * HEAD_LENGTH] as const;
  const sides = [1, -1].map((sign) => point([base[0] - sign * dy * HEAD_HALF, base[1] + sign * dx * HEAD_HALF]));
  const head = (): Markup => {
    if (end === "arrived") return element("path", { class: "head", d: `M${point([x, y])}L${sides.join("L")}Z` });
    const [left, right] = [x - dx * 8 - 4, x - dx * 8 + 4];
    const [top, bottom] = [y - dy * 8 - 4, y - dy * 8 + 4];
    return element("path", {
      class: "cross",
      d: `M${left} ${top}L${right} ${bottom}M${right} ${top}L${left} ${bottom}`,
    });
  };
  return element(
    "g",
    { class: `arrow ${end} ${isCopy ? "copy " : ""}${colourOf(lane)}`, "data-step": step },
    element("title", {}, text),
    element("path", { class: "shaft", d: path }),
    end === "inFlight" ? [] : [head()],
    hasDot ? [element("circle", { cx: start[0], cy: start[1], r: 3.5 })] : [],
  );
}

function point([x, y]: readonly [number, number]): string {
  return `${x.toFixed(1)} ${y.toFixed(1)}`;
}

function drawBand({ gutter, width }: Layout, text: string, y: number, step: number): Markup {
  const place = { x: gutter, y: y - HALF, width: width - gutter - 4, height: 2 * HALF, rx: 6 };
  return element(
    "g",
    { class: "band", "data-step": step },
    element("rect", place),
    element("text", { x: (gutter + width) / 2, y: y + 4 }, text),
  );
}

function drawEnding({ ending, gutter, width }: Layout, finding: Finding | null): readonly Markup[] {
  if (ending === null || finding === null) return [];
  const { y, cards } = ending;
  return [
    element("path", { class: "breaks", d: `M${gutter} ${y}H${width - 4}` }),
    element("text", { class: "breaks", x: gutter + 2, y: y - 6 }, `${finding.label ?? ""}:`),
    ...cards.map((card) => element("g", { class: "breaks" }, drawCard(card, null))),
  ];
}

function drawLoop({ loop, gutter, height, steps, width }: Layout): readonly Markup[] {
  if (loop === null) return [];
  const x = gutter - 14;
  const { from, to } = loop;
  const first = steps.findIndex(({ y }) => y === to) + 1;
  const path = `M${gutter} ${from}H${x + 8}Q${x} ${from} ${x} ${from - 8}V${to + 8}Q${x} ${to} ${x + 8} ${to}H${gutter - 2}`;
  const head = `M${gutter + 2} ${to}l-9 -4v8Z`;
  return [
    element("path", { class: "loop", d: path }),
    element("path", { class: "loop head", d: head }),
    element("rect", {
      class: "loop",
      x: gutter,
      y: height - 2 * HALF - 6,
      width: width - gutter - 4,
      height: 2 * HALF,
      rx: 6,
    }),
    element("text", { class: "loop", x: gutter + 10, y: height - HALF - 2 }, `back to state ${first}, again and again`),
  ];
}
