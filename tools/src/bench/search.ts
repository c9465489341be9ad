/** Measures the search in processor time, which other work on the machine disturbs least, and what large pages bring. */

import { measure } from "./measurement.ts";
import { print, row } from "./print.ts";

/** A model with many messages and a simple property, and one with all properties of Raft. */
export const MODELS: readonly string[] = ["reference/paxos-register:4-clients", "raft/replication:two-terms-announced"];
/** Linux and glibc then use large pages for large tables, if the system gives them on request. */
export const LARGE_PAGES: { readonly [variable: string]: string } = { GLIBC_TUNABLES: "glibc.malloc.hugetlb=1" };
/** All figures of a model take turns, and the fastest run counts. */
const ROUNDS = 3;

export async function benchSearch(): Promise<void> {
  print("\nThe search, in seconds of processor time: first and second run in a process, then both with large pages\n");
  print(row(["first", "second", "large: first", "large: second"]));
  for (const model of MODELS) {
    const rounds: (readonly number[])[] = [];
    while (rounds.length < ROUNDS) {
      const { processorSeconds: usual = [] } = await measure("engine", model, 1);
      const { processorSeconds: large = [] } = await measure("engine", model, 1, LARGE_PAGES);
      rounds.push([...usual, ...large]);
    }
    const fastest = [0, 1, 2, 3].map((at) => Math.min(...rounds.map((round) => round[at] ?? Number.NaN)));
    print(`${row(fastest.map((seconds) => seconds.toFixed(2)))}  ${model}`);
  }
}
