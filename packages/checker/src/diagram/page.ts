/** A drawing as one HTML page, which needs nothing else: no network, no other file. */

import { createHash } from "node:crypto";
import type { Diagram } from "./diagram.ts";
import { drawBody, drawHeader } from "./draw.ts";
import { layoutOf } from "./layout.ts";
import { element } from "./markup.ts";
import { PAGE_STYLE } from "./page-style.ts";
import { drawPanel } from "./panel.ts";
import { browserScript } from "./script.ts";
import { STYLE } from "./style.ts";

/** By this, a page of ours is told from a user's own file. */
export const GENERATOR = "quorate-check";

/** The width for which the page is drawn until its script knows the window's. */
const WIDTH = 860;

/**
 * @param title what was checked, such as the spec and the model
 */
export async function pageOf(diagram: Diagram, title: string): Promise<string> {
  const script = await browserScript("diagram/browser/main.ts");
  // Only this script can run, and nothing can be loaded. A user's text could not even if it became markup.
  const hash = createHash("sha256").update(script).digest("base64");
  const policy = `default-src 'none'; style-src 'unsafe-inline'; script-src 'sha256-${hash}'; base-uri 'none'; form-action 'none'`;
  const { finding, steps } = diagram;
  const layout = layoutOf(diagram, WIDTH);
  const heading =
    finding === null
      ? [element("h1", {}, title), element("p", { class: "of" }, `${steps.length} states`)]
      : [
          element("p", { class: "of" }, title),
          element("h1", { class: "broken" }, finding.sentence),
          ...(finding.code === null ? [] : [element("pre", {}, finding.code)]),
        ];
  return `<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta name="generator" content="${GENERATOR}">
<meta http-equiv="Content-Security-Policy" content="${policy}">
<meta name="viewport" content="width=device-width, initial-scale=1">
${element("title", {}, `${finding?.property ?? "path"} · ${title}`).text}
<style>${STYLE}${PAGE_STYLE}</style>
</head>
<body>
<header>${element("div", { class: "heading" }, heading).text}
<nav><button id="previous" title="Previous step (↑)">↑</button><button id="next" title="Next step (↓)">↓</button>
<button id="theme" title="Light or dark">◐</button></nav></header>
<main>
<section id="view"><div id="names">${drawHeader(layout).text}</div>
<div id="drawing">${drawBody(layout, finding).text}</div></section>
<aside id="panel" aria-live="polite">${drawPanel(diagram, steps.length - 1).text}</aside>
</main>
${element("div", { id: "data", hidden: "" }, JSON.stringify(diagram)).text}
<script>${script}</script>
</body>
</html>
`;
}
