/** The details of one step as HTML: the action, the changed fields, and the whole state after it. */

import type { Diagram, Entry } from "./diagram.ts";
import { element } from "./markup.ts";
import type { Markup } from "./markup.ts";

export function drawPanel(diagram: Diagram, step: number): Markup {
  const { steps, finding } = diagram;
  const { title = "", changes = [] } = steps[step] ?? {};
  const isBroken = step === steps.length - 1 && finding !== null;
  const number = element("span", { class: "of" }, ` of ${steps.length}`);
  return element(
    "div",
    { class: "details" },
    element("h2", {}, `State ${step + 1}`, number),
    element("p", { class: "action" }, title),
    isBroken ? [element("p", { class: "broken" }, finding.sentence)] : [],
    changes.length === 0 ? [] : [element("h3", {}, "Changes"), fieldList(changes)],
    partsAt(diagram, step).flatMap(({ name, fields, isChanged }) => [
      element("h3", { class: isChanged ? "changed" : null }, name.replace(/^nodes\./, "")),
      fieldList(fields),
    ]),
    messagesAt(diagram, step),
  );
}

/** All parts of the state after a step. A part is as its last change left it. */
function partsAt(
  { steps }: Diagram,
  step: number,
): readonly { readonly name: string; readonly fields: readonly Entry[]; readonly isChanged: boolean }[] {
  return Object.keys(steps[0]?.parts ?? {}).map((name) => {
    const changed = steps.slice(0, step + 1).findLastIndex(({ parts }) => Object.hasOwn(parts, name));
    return { name, fields: steps[changed]?.parts[name] ?? [], isChanged: changed === step && step > 0 };
  });
}

function messagesAt({ arrows, lanes }: Diagram, step: number): readonly Markup[] {
  // A copy is not a further message in the network.
  const messages = arrows.filter(({ isCopy }) => !isCopy);
  const flying = messages.filter(({ sent, arrived }) => sent <= step && (arrived === null || arrived > step));
  if (flying.length === 0) return [];
  const nameOf = (lane: number): string => lanes[lane]?.name ?? "";
  const lines = flying.map(({ from, to, label }): Entry => [`${nameOf(from)} → ${nameOf(to)}`, label]);
  return [element("h3", {}, "in flight"), fieldList(lines)];
}

function fieldList(fields: readonly Entry[]): Markup {
  const rows = fields.map(([name, text]) =>
    element("div", {}, name === "" ? [] : [element("dt", {}, name)], element("dd", {}, text)),
  );
  return element("dl", {}, rows);
}
