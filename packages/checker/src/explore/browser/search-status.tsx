import type { VNode } from "preact";
import type { SearchView } from "../messages.ts";

/** How far the search for witnesses and counterexamples has come. */
export function SearchStatus({ search }: { readonly search: SearchView }): VNode {
  const { isRunning, distinct, limit, isConstrained, failure } = search;
  const states = `${distinct.toLocaleString("en-US")} states${isConstrained ? " within the constraint" : ""}`;
  if (isRunning) return <p class="search">Searching: {states} so far</p>;
  if (failure !== null) return <p class="search">The search has failed</p>;
  return <p class="search">{limit === "" ? `All ${states} were searched` : `${states} were searched: ${limit}`}</p>;
}
