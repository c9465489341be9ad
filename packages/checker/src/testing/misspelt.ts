import { model, value } from "../model/model.ts";
import type { Model } from "../model/model.ts";

export const MISSPELT = "always property follows reads laeder, which no state has. Did you mean leader?";

/** Counts to ten. Its property has a misspelt field, and is called only once, since what it reads never changes. */
export function misspeltCounter(): Model {
  return model(
    { n: value<number>(0), role: value<{ readonly [field: string]: boolean }>({ leader: true }) },
    {
      actions: (action) => ({ count: action(({ n }) => (n < 10 ? { n: n + 1 } : undefined)) }),
      deadlock: "allowed",
      always: { follows: ({ role }) => role["laeder"] !== true },
    },
  );
}
