import type { VNode } from "preact";
import type { SearchView } from "../messages.ts";

/** How far the search for witnesses and counterexamples has come. */
export function SearchStatus({ search }: { readonly search: SearchView }): VNode {
  const { isRunning, distinct, limit, isConstrained, constraintName = "constraint", failure } = search;
  const within = isConstrained ? ` within the ${constraintName}` : "";
  const states = `${distinct.toLocaleString("en-US")} ${distinct === 1 ? "state" : "states"}${within}`;
  if (isRunning) return <p class="search">Searching: {states} so far</p>;
  if (failure !== null) return <p class="search">The search has failed</p>;
  const searched = `${states} ${distinct === 1 ? "was" : "were"} searched`;
  if (limit !== "") return <p class="search">{`${searched}: ${limit}`}</p>;
  return <p class="search">{distinct === 1 ? `The ${searched}` : `All ${searched}`}</p>;
}
