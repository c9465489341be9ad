import type { Plain } from "@quorate/core";
import { heapUse, isHeapFull } from "../heap.ts";

type Domains = { readonly [parameter: string]: readonly Plain[] };
type Actions = { readonly [name: string]: { readonly exists: Domains } };

/** Each choice has a cache of its own, which takes more than this from the start. */
const CHOICE_BYTES_MIN = 2_000;

/** The heap is looked at after so many choices. Most models have fewer. */
const CHOICES_A_LOOK = 2_000;

/** Every choice of an action's parameters; the last parameter changes fastest. */
export function choicesOf(exists: Domains): readonly { readonly [parameter: string]: Plain }[] {
  let choices: readonly { readonly [parameter: string]: Plain }[] = [{}];
  for (const [parameter, domain] of Object.entries(exists)) {
    choices = choices.flatMap((choice) => domain.map((item) => ({ ...choice, [parameter]: item })));
  }
  return choices;
}

/**
 * A function to call before each choice of these actions is set up. With too many, V8 would end the process, and not say why.
 *
 * @throws RangeError, and so does that function, if the choices don't fit into the heap
 */
export function choiceCounter(actions: Actions): () => void {
  const all = Object.values(actions).reduce((sum, { exists }) => sum + countOf(exists), 0);
  if (CHOICE_BYTES_MIN * all > heapUse().mebibytes * 2 ** 20) throw tooManyChoices(actions);
  let choices = 0;
  return () => {
    if (++choices % CHOICES_A_LOOK === 0 && isHeapFull()) throw tooManyChoices(actions);
  };
}

function countOf(exists: Domains): number {
  return Object.values(exists).reduce((product, { length }) => product * length, 1);
}

/** Names the action with most choices. */
function tooManyChoices(actions: Actions): RangeError {
  const [name, { exists }] = Object.entries(actions).reduce((most, one) =>
    countOf(one[1].exists) > countOf(most[1].exists) ? one : most,
  );
  const sizes = Object.entries(exists).map(([of, { length }]) => `${length.toLocaleString("en-US")} of ${of}`);
  return new RangeError(
    `action ${name} has ${countOf(exists).toLocaleString("en-US")} choices of its parameters (${sizes.join(", ")}), and those of all ` +
      `actions don't fit into Node's heap of ${heapUse().mebibytes} MiB. Give it fewer values, or split it into steps that each choose one`,
  );
}
