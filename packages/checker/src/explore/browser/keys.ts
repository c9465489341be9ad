/** The selected step, the search in the possible steps, and the keys for both. */

import { useLayoutEffect, useMemo, useRef, useState } from "preact/hooks";
import type { RefObject } from "preact";
import type { NextStep, Place } from "../messages.ts";

interface Selection {
  readonly selected: number;
  readonly filter: string;
  readonly setFilter: (filter: string) => void;
  /** The possible steps that the search finds. */
  readonly found: readonly NextStep[];
  readonly searchField: RefObject<HTMLInputElement | null>;
}

/** Whether a step's text has all words of the search. */
function matches({ action, changes, breaks, meets }: NextStep, words: readonly string[]): boolean {
  const parts = [action?.name, action?.place, action?.content, ...changes.flat(), ...breaks, ...meets];
  const text = parts.join(" ").toLowerCase();
  return words.every((word) => text.includes(word));
}

/** With the focus on one of these, Enter does the element's own work. */
const CONTROLS = "a, button, summary";

/** Lets Enter take the selected step again, as after a click on a button. */
function leaveControl(): void {
  const focused = document.activeElement;
  if (focused instanceof HTMLElement && focused.matches(CONTROLS)) focused.blur();
}

export function useKeys(place: Place | null, show: (at: number) => void, take: (id: string) => void): Selection {
  const [selected, select] = useState(0);
  const [filter, setFilter] = useState("");
  const searchField = useRef<HTMLInputElement>(null);

  const found = useMemo(() => {
    const words = filter.toLowerCase().split(/\s+/);
    return (place?.next ?? []).filter((step) => matches(step, words));
  }, [place, filter]);

  // Layout effects run before the page is shown: a key pressed at once must act on the place that is seen.
  useLayoutEffect(() => {
    // The step that the path takes from here is selected, so that Enter takes it again.
    const taken = place?.steps[place.at]?.id;
    select(Math.max(0, place?.next.findIndex(({ id }) => id === taken) ?? 0));
    setFilter("");
    leaveControl();
  }, [place]);

  useLayoutEffect(() => {
    const onKey = (event: KeyboardEvent): void => {
      if (place === null || event.ctrlKey || event.metaKey || event.altKey) return;
      const isSearching = event.target === searchField.current;
      const isErasing = event.key === "Backspace" && event.repeat;
      const isInField = isSearching && (filter !== "" || isErasing);
      const chosen = found[selected];
      switch (event.key) {
        case "ArrowDown":
          select(Math.min(selected + 1, found.length - 1));
          leaveControl();
          break;
        case "ArrowUp":
          select(Math.max(selected - 1, 0));
          leaveControl();
          break;
        case "Enter":
          if (event.target instanceof Element && event.target.matches(CONTROLS)) return;
          if (chosen !== undefined) take(chosen.id);
          break;
        case "ArrowRight":
          if (isInField) return;
          if (place.at < place.steps.length) show(place.at + 1);
          else if (chosen !== undefined) take(chosen.id);
          break;
        case "ArrowLeft":
        case "Backspace":
          if (isInField) return;
          show(place.at - 1);
          break;
        case "Home":
          if (isInField) return;
          show(1);
          break;
        case "End":
          if (isInField) return;
          show(place.steps.length);
          break;
        case "Escape":
          setFilter("");
          searchField.current?.blur();
          return;
        case "/":
          if (isSearching) return;
          searchField.current?.focus();
          break;
        default:
          return;
      }
      event.preventDefault();
    };
    addEventListener("keydown", onKey);
    return () => removeEventListener("keydown", onKey);
  }, [place, found, selected, filter, show, take]);

  const search = (text: string): void => {
    setFilter(text);
    select(0);
  };
  return { selected, filter, setFilter: search, found, searchField };
}
