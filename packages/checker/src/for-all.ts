import { func } from "./options.ts";
import { givenAtOnce } from "./values/purity.ts";

type Holds<State> = (state: State) => boolean;

/** The same for the checker's own copies and for the one that a spec imports. */
const CLAIMS = Symbol.for("quorate.claims");

/**
 * A predicate that holds in a state if `holds` does for each of the items, such as for each process. It means the same as
 * `(state) => items.every((item) => holds(state, item))`. But the results for each item are remembered separately, so `holds` is called
 * once for each value that it reads, and not for each combination with the values of all other items.
 */
export function forAll<const Item, State>(
  items: readonly Item[],
  holds: (state: State, item: Item) => boolean,
): Holds<State> {
  if (!Array.isArray(items)) throw new TypeError("the first argument of forAll(...) should be a list of items");
  func(holds, "the second argument of forAll(...)");
  const claims = Array.from<Item, Holds<State>>(items, (item) => (state) => holds(state, item));
  // Inside another predicate, the search does not see what each claim returns. A promise would count as true.
  const holdsForAll: Holds<State> = (state) => claims.every((claim) => givenAtOnce(claim(state)));
  return Object.assign(holdsForAll, { [CLAIMS]: claims });
}

/** The claims of a predicate that `forAll` has made, one for each item; null for any other predicate. */
export function claimsOf<State>(predicate: Holds<State>): readonly Holds<State>[] | null {
  return (predicate as { readonly [CLAIMS]?: readonly Holds<State>[] })[CLAIMS] ?? null;
}
