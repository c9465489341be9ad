/** The initial states of a cluster, in the engine's form. */

import type { KeptState } from "../trace/trace.ts";
import { callTwice, internResult } from "../values/purity.ts";
import { FirstSteps } from "./first-steps.ts";
import { fingerprintOf } from "./last-state-sink.ts";
import type { ClusterSystem } from "./system.ts";

/** Gets each state of a prefix, with words for its place, and whether a search would have a transition to it. */
type PrefixListener = (state: KeptState, when: string, isStep: boolean) => void;

/** Each combination of disks, as the nodes' local states before their start. */
export function diskChoices(system: ClusterSystem): readonly (readonly number[])[] {
  const { nodes, faults } = system.options;
  const disks = Object.entries(nodes).map(([id, { protocol, config, disks: given }], node) => {
    const name = `${given === undefined ? `${protocol.name}.initial` : "disks"} of node ${id}`;
    const contents = given ?? [callTwice(name, [], () => protocol.initial(config))];
    const status = faults?.byzantine?.includes(id) === true ? "byzantine" : "down";
    return contents.map((disk) => internResult(name, [], system.tableOf(node), { status, disk }));
  });
  return disks.reduce<readonly (readonly number[])[]>(
    (before, own) => before.flatMap((locals) => own.map((local) => [...locals, local])),
    [[]],
  );
}

/**
 * The state after the start of all nodes and the prefix.
 *
 * @param locals one of `diskChoices`
 * @param isSet whether equal messages in flight are one
 */
export function initialState(
  system: ClusterSystem,
  locals: readonly number[],
  isSet: boolean,
  onState?: PrefixListener,
): KeptState {
  const { histories, historyAt } = system;
  const slots = new Int32Array(system.slots);
  for (let slot = system.clientAt; slot < historyAt; slot++) slots[slot] = system.tableOf(slot).intern(0);
  for (const [index, [name, { initial }]] of Object.entries(system.options.observers ?? {}).entries()) {
    const slot = historyAt + index;
    slots[slot] = internResult(`the initial history of observer ${name}`, [], system.tableOf(slot), initial);
  }
  slots[system.conditionsAt] = system.conditions.initial;

  const run = new FirstSteps(system, locals, histories.idOf(slots, historyAt));
  run.play(onState && ((when, isStep) => onState(stateOf(system, run, slots.slice(), isSet), when, isStep)));
  return stateOf(system, run, slots, isSet);
}

/** @param slots those before the start, which are overwritten */
function stateOf(system: ClusterSystem, run: FirstSteps, slots: Int32Array, isSet: boolean): KeptState {
  const { histories, historyAt, links, linksAt, outcomes } = system;
  slots.set(run.locals);
  slots.set(
    histories.words.subarray(run.histories * histories.count, (run.histories + 1) * histories.count),
    historyAt,
  );
  const inFlight = [...(isSet ? new Set(run.inFlight) : run.inFlight)];
  const bag = links === null ? inFlight : [];
  if (links !== null) {
    const byLink = Map.groupBy(inFlight, (envelope) => links.linkOf(envelope));
    for (const [link, envelopes] of byLink) slots[linksAt + link] = links.queueOf(link, envelopes);
  }

  let { lo, hi } = fingerprintOf(slots, (slot) => system.tableOf(slot));
  for (const envelope of bag) {
    lo = (lo + (outcomes.envelopes.lo[envelope] as number)) | 0;
    hi = (hi + (outcomes.envelopes.hi[envelope] as number)) | 0;
  }
  const words = Int32Array.from([...slots, ...bag.sort((a, b) => a - b)]);
  return { words, at: 0, length: words.length, lo, hi };
}
