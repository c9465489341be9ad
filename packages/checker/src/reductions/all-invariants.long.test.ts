/**
 * A random invariant mostly breaks early and in many ways, so that even an unsound search finds that. Here a property holds and notes what
 * it is shown. If the reduced search shows it all that the full one does, no invariant over these values can be missed.
 */

import * as fc from "fast-check";
import { expect, test } from "vitest";
import type { ClusterState } from "../cluster/cluster.ts";
import { Explorer } from "../engine/explorer.ts";
import { systemOf } from "../subject.ts";
import { automata } from "../testing/automaton.ts";
import type { Automaton } from "../testing/automaton.ts";
import { assertUntilEnough } from "../testing/enough.ts";
import { randomAutomata } from "../testing/random-automata.ts";
import type { RandomAutomata } from "../testing/random-automata.ts";
import { compareReduced, searchReduced } from "../testing/reduced.ts";
import { encode } from "../values/encode.ts";

type View = (state: ClusterState<Automaton>) => unknown;

const STATES_MAX = 10_000;
const RUNS = 200;

function noting({ tables, options }: RandomAutomata, view: View, shown: Set<string>) {
  return automata(tables, { ...options, always: { notes: (s) => shown.add(encode(view(s))).size > 0 } });
}

test.each<[string, View, expected: string]>([
  ["a history", (s) => s.history["seen"], "equivalent local states"],
  ["all nodes", (s) => s.nodes.map(({ state, disk }) => [state, disk]), "unread histories"],
  [
    "a node, a history and partitions",
    (s) => [s.node("ada").state, s.history["seen"], s.partitioned],
    "immediate restarts",
  ],
])("a reduced search shows properties all values of %s", async (_, view, expected) => {
  let reduced = 0;
  const showsAll = fc.property(randomAutomata, (random) => {
    const [all, shown] = [new Set<string>(), new Set<string>()];
    const full = new Explorer(systemOf(noting(random, view, all)), { statesMax: STATES_MAX });
    while (!full.done) full.advance(1_000);
    fc.pre(full.ending?.type !== "limit");
    const { explorer, reduction } = searchReduced(noting(random, view, shown));
    expect([full.ending, explorer.ending]).toEqual([null, null]);
    expect([...all].filter((value) => !shown.has(value))).toEqual([]);
    if (reduction.report.on.includes(expected)) reduced++;

    // The value that is hardest to reach has the same shortest trace.
    const last = [...all].at(-1);
    const never = automata(random.tables, {
      ...random.options,
      always: { never: (s) => encode(view(s)) !== last },
    });
    compareReduced(never, STATES_MAX);

    // The strongest invariant holds, though the search may have evaluated it in states that are out of reach.
    const reachable = (s: ClusterState<Automaton>): boolean => all.has(encode(view(s)));
    compareReduced(automata(random.tables, { ...random.options, always: { reachable } }), STATES_MAX);
  });
  await assertUntilEnough(showsAll, RUNS, (samples) => expect(reduced).toBeGreaterThan((samples * RUNS) / 10));
});
