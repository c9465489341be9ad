/**
 * Multi-Paxos as a subject of the random runs of total order protocols. It has no log that grows only at its end, so it has
 * properties of its own, which are those of "Paxos Made Simple" for each slot.
 */

import * as fc from "fast-check";
import { changes, entryAt, firstIndex, lastIndex } from "../log/index.ts";
import { leaderOf, matchOf, multiPaxos } from "../multi-paxos/index.ts";
import type { Config, Entry, MultiPaxos, MultiPaxosState, MultiPaxosStep, Timer } from "../multi-paxos/index.ts";
import { timersOf } from "../multi-paxos/roles.ts";
import { ballotOf } from "../multi-paxos/slots.ts";
import type { NodeId } from "../protocol.ts";
import type { Node } from "./cluster.ts";
import { encode } from "../plain/encoding.ts";
import { demand } from "./total-order/subject.ts";
import type { OrderSubject, Watcher } from "./total-order/subject.ts";
import { timersRun } from "./total-order/timers.ts";

export const multiPaxosOrder: OrderSubject<MultiPaxos> = {
  protocol: multiPaxos,
  timers: {
    heartbeat: { weight: 4, kind: "heartbeat" },
    silence: { weight: 3, kind: "patient" },
    election: { weight: 4, kind: "patient" },
    transfer: { weight: 2, kind: "plain" },
  },
  view: {
    epoch: ({ promised }) => promised,
    log: ({ log }) => log,
    epochAt: ({ log }, index) => (index === log.before ? 0 : ballotOf(entryAt(log, index))),
    isLeader: (state) => leaderOf(state) !== null,
    commitIndex: ({ volatile }) => volatile.delivered,
    matches: (state) => (leaderOf(state)?.progress ?? []).map((of) => ({ node: of.node, match: matchOf(of) })),
    isQuorum: ({ nodes }, _, some) => isMajority(nodes, some),
  },
  request: (request) => request,
  ownRequests(nodes) {
    const to = fc.constantFrom(...nodes);
    return [
      { arbitrary: fc.record({ type: fc.constant("transferLeadership" as const), to }), weight: 2 },
      { arbitrary: fc.record({ type: fc.constant("reportLoss" as const), node: to }), weight: 2 },
    ];
  },
  elect: { type: "timeout", timer: "election" },
  watch: (nodes) => new Slots(nodes),
};

function isMajority(nodes: readonly NodeId[], some: readonly NodeId[]): boolean {
  return nodes.filter((node) => some.includes(node)).length > nodes.length / 2;
}

/** The acceptors that decide a slot, as this node knows them. */
function deciding({ volatile: { groups } }: MultiPaxosState, slot: number): readonly NodeId[] {
  return groups.findLast(({ start }) => start < slot)?.nodes ?? [];
}

/** A chosen value, and the ballot at which the first node that delivered it had accepted it. */
type Choice = { readonly value: string; readonly ballot: number };

/** Checks every step of every node. */
class Slots implements Watcher<MultiPaxos> {
  readonly #nodes: () => readonly Node<MultiPaxos>[];
  /** The proposals by slot and ballot. */
  readonly #proposals = new Map<string, string>();
  readonly #chosen: Choice[] = [];
  /** The node that has led each ballot. */
  readonly #leaders = new Map<number, NodeId>();

  constructor(nodes: () => readonly Node<MultiPaxos>[]) {
    this.#nodes = nodes;
  }

  commitIndex(): number {
    return this.#chosen.length;
  }

  onStart(config: Config, step: MultiPaxosStep): void {
    this.#onStep(config, null, step, []);
  }

  onStep(config: Config, before: MultiPaxosState, _: unknown, step: MultiPaxosStep, timers: readonly Timer[]): void {
    const { durable, volatile } = step.state;
    const isBack =
      durable.promised < before.durable.promised ||
      durable.chosen < before.durable.chosen ||
      volatile.delivered < before.volatile.delivered;
    demand(!isBack, "monotonicity", "a promised ballot or a chosen slot decreases");
    this.#onStep(config, before, step, timers);
  }

  #onStep(config: Config, before: MultiPaxosState | null, step: MultiPaxosStep, timers: readonly Timer[]): void {
    const { state } = step;
    const { durable, volatile } = state;
    if (before !== null) this.#accept(before, state);
    if (leaderOf(state) !== null && (before === null || leaderOf(before) === null))
      this.#lead(config, durable.promised);
    const from = before?.volatile.delivered ?? durable.snapshot?.index ?? 0;
    for (let slot = Math.max(from + 1, firstIndex(durable.log)); slot <= volatile.delivered; slot++) {
      this.#choose(config, state, slot, entryAt(durable.log, slot));
    }
    timersRun(timersOf(volatile.role), timers, step);
    withinLimits(config, step);
  }

  /** Each ballot is led once at most, by its owner. Otherwise a slot could get two proposals of one ballot. */
  #lead({ self }: Config, ballot: number): void {
    const other = this.#leaders.get(ballot);
    demand(other === undefined, "electionSafety", `${other ?? ""} has led ${ballot}, which ${self} leads again`);
    this.#leaders.set(ballot, self);
  }

  /** The acceptances of a step: one value for each slot and ballot, and the chosen one at all higher ballots (P2b). */
  #accept(before: MultiPaxosState, { durable }: MultiPaxosState): void {
    const { truncatedAfter, appended } = changes(before.durable.log, durable.log);
    for (const [at, entry] of appended.entries()) {
      const slot = truncatedAfter + 1 + at;
      const ballot = ballotOf(entry);
      if (ballot === 0) continue;
      const value = valueOf(entry);
      const known = this.#proposals.get(`${slot}@${ballot}`) ?? value;
      demand(known === value, "oneProposal", `ballot ${ballot} proposes ${known} and ${value} for slot ${slot}`);
      this.#proposals.set(`${slot}@${ballot}`, value);
      const chosen = this.#chosen[slot - 1];
      const isKept = chosen === undefined || ballot <= chosen.ballot || value === chosen.value;
      demand(isKept, "choiceStays", `slot ${slot} has ${chosen?.value ?? ""}, and ballot ${ballot} proposes ${value}`);
    }
  }

  /** A delivered value is the one that others have delivered, or a majority has accepted it. */
  #choose(config: Config, state: MultiPaxosState, slot: number, entry: Entry): void {
    const value = valueOf(entry);
    const known = this.#chosen[slot - 1];
    if (known !== undefined) {
      demand(known.value === value, "agreement", `${config.self} has ${value} in slot ${slot}, others ${known.value}`);
      return;
    }
    const holders = this.#nodes().filter(({ disk: { log } }) => {
      return log.before >= slot || (lastIndex(log) >= slot && valueOf(entryAt(log, slot)) === value);
    });
    const names = holders.map(({ id }) => id);
    const whose = `${config.self} delivers slot ${slot}, which is on the disks of ${names.join(" ")}`;
    demand(isMajority(deciding(state, slot), names), "chosenIsAccepted", whose);
    demand(slot === this.#chosen.length + 1, "chosenIsAccepted", `slot ${slot} is delivered before earlier ones`);
    this.#chosen.push({ value, ballot: ballotOf(entry) });
  }
}

function valueOf(entry: Entry): string {
  switch (entry.type) {
    case "command":
      return `command ${encode(entry.command)}`;
    case "configuration":
      return `configuration ${encode([entry.nodes, entry.learners])}`;
    case "noop":
    case "hole":
      return entry.type;
  }
}

/** The limits of the configuration: proposals in a message, messages in flight. */
function withinLimits(config: Config, { state, effects }: MultiPaxosStep): void {
  for (const effect of effects) {
    if (effect.type !== "send") continue;
    const { message } = effect;
    const { length } =
      message.type === "accept"
        ? message.proposals
        : message.type === "promise" || message.type === "chosenSlots"
          ? message.entries
          : [];
    demand(length <= config.entriesPerMessageMax, "withinLimits", `a message has ${length} proposals`);
  }
  for (const progress of leaderOf(state)?.progress ?? []) {
    const length = progress.type === "stream" ? progress.inflight.length : 0;
    demand(length <= config.inflightMax, "withinLimits", `${length} messages are on their way to ${progress.node}`);
    const chunks = progress.type === "snapshot" ? progress.sent - progress.chunk : 0;
    demand(chunks <= config.chunksInflightMax, "withinLimits", `${chunks} chunks are on their way to ${progress.node}`);
  }
}
