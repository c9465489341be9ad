/** A drawing as a Mermaid sequence diagram, which GitHub and many editors show in Markdown. */

import { contentText } from "./columns.ts";
import type { Arrow, Diagram, DiagramStep } from "./diagram.ts";

export function mermaidText(diagram: Diagram): string {
  const { lanes, spans, steps, finding, loop } = diagram;
  const everywhere = lanes.length > 1 ? `l0,l${lanes.length - 1}` : "l0";
  const lines = [
    "sequenceDiagram",
    ...lanes.map(({ name, kind }, at) => `${kind === "client" ? "actor" : "participant"} l${at} as ${escaped(name)}`),
    ...spans
      .filter(({ kind, first }) => kind !== "apart" && first === 0)
      .map(({ kind, lane }) => `Note over l${lane}: ${kind} from the start`),
    ...steps.flatMap((step, at) => [
      // The steps after this state repeat.
      ...(loop !== null && at === loop + 1 ? ["loop again and again"] : []),
      ...stepLines(diagram, step, at, everywhere),
    ]),
    ...(loop === null ? [] : ["end"]),
    ...(finding === null ? [] : [`Note over ${everywhere}: ${escaped(finding.sentence).replaceAll(". ", ".<br/>")}`]),
  ];
  return `${lines.map((line, at) => (at === 0 ? line : `  ${line}`)).join("\n")}\n`;
}

function stepLines(diagram: Diagram, step: DiagramStep, at: number, everywhere: string): readonly string[] {
  const number = `${at + 1}.`;
  if (step.band !== null) return [`Note over ${everywhere}: ${number} ${escaped(step.band)}`];
  const [first] = step.cards;
  return step.cards.flatMap((card) => {
    const arrow = diagram.arrows.find(({ arrived, to }) => arrived === at && to === card.lane);
    const title = [card === first ? number : "", card.title, contentText(card.content)].filter((text) => text !== "");
    const changes = card.lines.map((line) => escaped(line.join(" ").trim()));
    if (arrow !== undefined) {
      const note = changes.length === 0 ? [] : [`Note over l${card.lane}: ${changes.join("<br/>")}`];
      return [`l${arrow.from}${lineOf(arrow)}l${arrow.to}: ${escaped(title.join(" "))}`, ...note];
    }
    const isOfAction = card.kind === "value" && first?.kind === "action";
    const text = [escaped(title.join(" ")), ...changes].filter((line) => line !== "").join("<br/>");
    return [isOfAction ? `l0->>l${card.lane}: ${text}` : `Note over l${card.lane}: ${text}`];
  });
}

function lineOf({ isLost, isCopy }: Arrow): string {
  if (isLost) return "-x";
  return isCopy ? "-->>" : "->>";
}

/** Mermaid reads some characters as its own, and has a code for each. */
function escaped(text: string): string {
  return text.replaceAll(/[^\p{L}\p{M}\p{N} _.,:+=()[\]{}"'/|→−…-]/gu, (character) => `#${character.codePointAt(0)};`);
}
