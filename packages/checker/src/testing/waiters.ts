import { model, value } from "../model/model.ts";
import type { Model } from "../model/model.ts";

/**
 * A lock that goes to the first field of a record of waiters, so to whoever asked first. A search that overlooks this finds only
 * the run in which ada does.
 *
 * @param before the number of steps before the clients ask, and `between` that from then until one gets the lock
 */
export function waiters(before: number, between: number): Model {
  const variables = { clock: value<number>(0), waiting: value<Record<string, true>>({}), holder: value<string>("") };
  return model(variables, {
    actions: (action) => ({
      ask: action({ who: ["ada", "bob"] }, ({ clock, waiting }, { who }) =>
        clock === before && !(who in waiting) ? { waiting: { ...waiting, [who]: true } } : undefined,
      ),
      work: action(({ clock, waiting }) => {
        const names = Object.keys(waiting);
        if (clock >= before && names.length < 2) return undefined;
        return clock < before + between ? { clock: clock + 1 } : { holder: names[0] ?? "" };
      }),
    }),
    always: { bobIsNeverFirst: ({ holder }) => holder !== "bob" },
  });
}
