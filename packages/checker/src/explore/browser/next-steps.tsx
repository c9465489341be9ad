import { useEffect, useRef } from "preact/hooks";
import type { RefObject, VNode } from "preact";
import type { NextStep, Place } from "../messages.ts";
import { Action, Badges } from "./action.tsx";
import { reveal } from "./reveal.ts";
import { Changes } from "./state-pane.tsx";

interface Props {
  readonly place: Place;
  /** The steps that the search finds. */
  readonly found: readonly NextStep[];
  readonly selected: number;
  readonly filter: string;
  readonly searchField: RefObject<HTMLInputElement | null>;
  readonly onFilter: (filter: string) => void;
  readonly onTake: (id: string) => void;
}

/** All that can happen next, each step with its first changes. */
export function NextSteps(props: Props): VNode {
  const { place, found, selected, filter, searchField, onFilter, onTake } = props;
  const { next, more, obstacle, steps, at } = place;
  const current = useRef<HTMLLIElement>(null);
  useEffect(() => reveal(current.current), [selected, found]);
  const taken = steps[at]?.id;
  return (
    <section class="future">
      <h2>
        {at === 0 ? "Initial states" : "What can happen next"} <small>{next.length + more}</small>
      </h2>
      {next.length > 1 && (
        <input
          ref={searchField}
          type="search"
          placeholder="Search in these steps"
          aria-label="Search in these steps"
          value={filter}
          onInput={({ currentTarget }) => onFilter(currentTarget.value)}
        />
      )}
      {obstacle !== "" && <p class="warning">{obstacle}</p>}
      {next.length === 0 && obstacle === "" && <p>Nothing can happen in this state.</p>}
      {next.length > 0 && found.length === 0 && <p>No possible step has these words.</p>}
      <ul class="steps">
        {found.map((step, index) => (
          <li
            key={step.id}
            ref={index === selected ? current : null}
            class={[index === selected ? "selected" : "", step.id === taken ? "taken" : ""].join(" ")}
          >
            <button type="button" onClick={() => onTake(step.id)}>
              <Action action={step.action} />
              <Badges breaks={step.breaks} meets={step.meets} />
              <Preview step={step} />
            </button>
          </li>
        ))}
      </ul>
      {more > 0 && <p>{more.toLocaleString("en-US")} more steps are possible and not listed.</p>}
    </section>
  );
}

/** What a step would change. */
function Preview({ step: { changes, changesCount } }: { readonly step: NextStep }): VNode | null {
  if (changesCount === null) return null;
  if (changesCount === 0) return <small> changes nothing</small>;
  const more = changesCount - changes.length;
  return (
    <>
      <Changes changes={changes} />
      {more > 0 && <small>{more === 1 ? "and 1 more change" : `and ${more} more changes`}</small>}
    </>
  );
}
