/** The path as a space-time diagram. A click on a step shows its state. */

import { useLayoutEffect, useMemo, useRef, useState } from "preact/hooks";
import type { VNode } from "preact";
import { drawBody, drawHeader } from "../../diagram/draw.ts";
import { layoutOf } from "../../diagram/layout.ts";
import type { PathStep, Place } from "../messages.ts";
import { reveal } from "./reveal.ts";

interface Props {
  readonly place: Place;
  /** See `Diagram`. */
  readonly loop: number | null;
  readonly onShow: (at: number) => void;
}

/** The step that an element of the drawing belongs to, from 1 on; null if it belongs to none. */
function stepOf(target: EventTarget | null): number | null {
  const step = target instanceof Element ? target.closest("[data-step]")?.getAttribute("data-step") : null;
  return typeof step === "string" ? Number(step) + 1 : null;
}

/** Marks the elements of each step: the shown one, those ahead of it, and those that break a property or reach a goal. */
function mark(drawing: Element, at: number, steps: readonly PathStep[]): void {
  for (const element of drawing.querySelectorAll("[data-step]")) {
    const number = stepOf(element) ?? 0;
    const { breaks = [], meets = [] } = steps[number - 1] ?? {};
    element.classList.toggle("selected", number === at);
    element.classList.toggle("ahead", number > at);
    element.classList.toggle("breaking", breaks.length > 0);
    element.classList.toggle("meeting", breaks.length === 0 && meets.length > 0);
  }
}

export function PathDrawing({ place: { diagram, steps, at }, loop, onShow }: Props): VNode {
  const [width, setWidth] = useState(0);
  const view = useRef<HTMLElement>(null);
  const drawing = useRef<HTMLDivElement>(null);

  useLayoutEffect(() => {
    const element = view.current;
    if (element === null) return;
    const observer = new ResizeObserver(() => setWidth(element.clientWidth));
    observer.observe(element);
    setWidth(element.clientWidth);
    return () => observer.disconnect();
  }, []);

  // The markup comes from `element` of the drawing's own code, which escapes all texts.
  const [names, body] = useMemo(() => {
    const layout = layoutOf({ ...diagram, loop }, width);
    return [drawHeader(layout).text, drawBody(layout, null).text];
  }, [diagram, loop, width]);

  useLayoutEffect(() => {
    if (drawing.current === null) return;
    mark(drawing.current, at, steps);
    reveal(drawing.current.querySelector(".number.selected"));
  }, [body, at, steps]);

  return (
    <section class="past" ref={view} aria-label="The path to this state">
      <div class="names" dangerouslySetInnerHTML={{ __html: names }} />
      <div
        ref={drawing}
        dangerouslySetInnerHTML={{ __html: body }}
        onClick={({ target }) => {
          const step = stepOf(target);
          if (step !== null) onShow(step);
        }}
      />
    </section>
  );
}
