import { largest } from "../extremes.ts";
import { count } from "../report/console.ts";
import { actionText } from "../trace/text.ts";
import { show } from "../trace/show.ts";
import type { ValencyFindings } from "./result.ts";

/** How many states lead to which decisions, as a table. */
export function labelLines({ labels }: ValencyFindings): readonly string[] {
  const rows = labels.map(({ decisions, initial, states }): readonly [string, string, string] => {
    const name = decisions.length === 0 ? "none" : decisions.map(show).join(" or ");
    return [name, count(initial), count(states)];
  });
  const all = [["possible decisions", "initial states", "all states"] as const, ...rows];
  const widths = [0, 1, 2].map((column) => largest(all.map((row) => row[column]?.length ?? 0)));
  return all.map(([name, initial, states]) =>
    [name.padEnd(widths[0] ?? 0), initial.padStart(widths[1] ?? 0), states.padStart(widths[2] ?? 0)].join("  "),
  );
}

/** Why a protocol can't stay undecided, for a trace of so many states. */
export function settledText({ lemma, event, silent, disagreement }: ValencyFindings, states: number): string {
  if (disagreement !== undefined) {
    return `in state ${states}, ${disagreement.map(show).join(" and ")} are decided, and the lemmas assume that processes agree.`;
  }
  const why =
    lemma === 2 || event === undefined
      ? "in each initial state, only one decision is possible (Lemma 2)."
      : `where two decisions are possible, "${actionText(event)}" settles which one, whatever happens before it (Lemma 3).`;
  const price =
    silent === undefined
      ? "No process can block the others by its silence. So they read its variables, or it sends in start, where it can't be silent."
      : `The price: from state ${states} on, no process decides if ${silent} is silent.`;
  return `${why} ${price}`;
}
