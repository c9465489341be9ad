import type { Plain } from "@quorate/core";
import { heapUse } from "../heap.ts";

type Domains = { readonly [parameter: string]: readonly Plain[] };

/** Each choice has a cache of its own, which takes more than this from the start. */
const CHOICE_BYTES_MIN = 2_000;

/** V8 would end the process after minutes, and not say why. @throws RangeError if the choices of these actions can't fit into the heap */
export function demandRoomForChoices(actions: { readonly [name: string]: { readonly exists: Domains } }): void {
  const counted = Object.entries(actions).map(([name, { exists }]) => {
    return { name, exists, count: Object.values(exists).reduce((product, { length }) => product * length, 1) };
  });
  const [most] = counted.toSorted((one, other) => other.count - one.count);
  const { mebibytes } = heapUse();
  const bytes = CHOICE_BYTES_MIN * counted.reduce((sum, { count }) => sum + count, 0);
  if (most === undefined || bytes <= mebibytes * 2 ** 20) return;
  const sizes = Object.entries(most.exists).map(([name, { length }]) => `${length.toLocaleString("en-US")} of ${name}`);
  throw new RangeError(
    `action ${most.name} has ${most.count.toLocaleString("en-US")} choices of its parameters (${sizes.join(", ")}), and those of all ` +
      `actions don't fit into Node's heap of ${mebibytes} MiB. Give it fewer values, or split it into steps that each choose one`,
  );
}

/** Every choice of an action's parameters; the last parameter changes fastest. */
export function choicesOf(exists: Domains): readonly { readonly [parameter: string]: Plain }[] {
  let choices: readonly { readonly [parameter: string]: Plain }[] = [{}];
  for (const [parameter, domain] of Object.entries(exists)) {
    choices = choices.flatMap((choice) => domain.map((item) => ({ ...choice, [parameter]: item })));
  }
  return choices;
}
