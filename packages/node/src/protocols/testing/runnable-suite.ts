/** The tests that every `Runnable` passes: what a node relies on, for three members in memory. */

import { isTotalOrderOutput, log, nodeId } from "@quorate/core";
import type { Deliver, NodeId, Plain, Signature, State, TotalOrderView } from "@quorate/core";
import { Cluster } from "@quorate/core/conformance";
import type { Envelope, Node } from "@quorate/core/conformance";
import { describe, expect, test } from "vitest";
import { decode, encode } from "../../codec.ts";
import type { ProtocolSetup, ProtocolView, Runnable } from "../runnable.ts";

const members = ["a", "b", "c"].map(nodeId);
/** It is not among the first members. */
const JOINING = nodeId("d");
/** Rounds in which a member's timers fire, until there must be a leader. */
const ROUNDS_MAX = 100;
/** Heartbeats until a member has what it lacks. */
const BEATS = 3;

function setupOf(self: NodeId): ProtocolSetup {
  return {
    self,
    cluster: "cluster",
    voters: self === JOINING ? [] : members,
    asksBeforeElection: true,
    heartbeatMs: 100,
    electionMs: 1_000,
    commandsPerMessageMax: 4,
    bytesPerMessageMax: 1_000_000,
  };
}

/** Three members, and one that can join. Their messages and durable states are encoded and decoded on their way, as in a node. */
class Trio<S extends Signature> {
  readonly cluster: Cluster<TotalOrderView<S>>;
  /** The line to this member is slow: its messages are kept in `delayed`, and don't arrive by themselves. */
  slow: NodeId | null = null;
  readonly delayed: Envelope<TotalOrderView<S>>[] = [];
  readonly received: S["message"][] = [];
  readonly #runnable: Runnable<S>;

  constructor(runnable: Runnable<S>, initial: ((config: S["config"]) => S["durable"]) | null = null) {
    this.#runnable = runnable;
    const { protocol } = runnable;
    this.cluster = new Cluster<TotalOrderView<S>>(
      {
        initial: initial ?? ((config) => protocol.initial(config)),
        start: (config, durable) => protocol.start(config, this.#stored(durable)),
        step: (config, state, input) => {
          if (input.type !== "receive") return protocol.step(config, stateOf<S>(state), input);
          if (this.slow !== null && this.node(this.slow).config === config) {
            this.delayed.push({ from: input.from, to: this.slow, message: input.message });
            return { state, effects: [] };
          }
          const message = runnable.readMessage(decode(encode(input.message)));
          if (message === null) throw new Error(`A message can't be read: ${JSON.stringify(input.message)}`);
          expect(message).toEqual(input.message);
          this.received.push(message);
          return protocol.step(config, stateOf<S>(state), { ...input, message });
        },
      },
      (runnable.changeMembership === null ? members : [...members, JOINING]).map((id) => {
        return { id, config: runnable.config(setupOf(id)) };
      }),
    );
  }

  /** The durable state as it comes back from a disk. */
  #stored(durable: S["durable"]): S["durable"] {
    const { layout } = this.#runnable;
    const { head, log: entries, snapshot } = layout.split(durable);
    const read = log.slice(entries, log.firstIndex(entries), log.lastIndex(entries)).map(copied);
    const stored = layout.join({
      head: copied(head),
      log: log.append(log.emptyLog<Plain>(entries.before), read),
      snapshot: snapshot === null ? null : { head: copied(snapshot.head), chunks: snapshot.chunks.map(copied) },
    });
    expect(stored).toEqual(durable);
    return stored;
  }

  view(id: NodeId): ProtocolView {
    const { config, life } = this.node(id);
    if (life === null) throw new Error(`${id} does not run.`);
    return this.#runnable.view(config, stateOf<S>(life.memory));
  }

  node(id: NodeId): Node<TotalOrderView<S>> {
    const node = this.cluster.nodes.find((other) => other.id === id);
    if (node === undefined) throw new Error(`There is no ${id}.`);
    return node;
  }

  /** Lets timers fire and messages arrive until all members know the same leader, and returns it. */
  led(): NodeId {
    for (let round = 0; round < ROUNDS_MAX; round++) {
      const [first, ...others] = new Set(members.map((id) => this.view(id).leader));
      if (others.length === 0 && first !== undefined && first !== null) return first;
      const impatient = members[round % members.length];
      for (const id of members) {
        const lengths = this.#runnable.timers(setupOf(id));
        for (const timer of this.node(id).life?.timers ?? []) {
          // Clocks tick at all members, and other timers fire at one of them.
          if (id === impatient || lengths[timer].counts !== null) this.cluster.input(id, { type: "timeout", timer });
        }
      }
      this.cluster.settle();
    }
    throw new Error(`There is no leader after ${ROUNDS_MAX} rounds.`);
  }

  /** The timers that are no longer than a heartbeat fire at all members, several times. */
  beat(): void {
    for (let times = 0; times < BEATS; times++) {
      for (const { id, life } of this.cluster.nodes) {
        const setup = setupOf(id);
        const lengths = this.#runnable.timers(setup);
        for (const timer of life?.timers ?? []) {
          if (lengths[timer].maxMs <= setup.heartbeatMs) this.cluster.input(id, { type: "timeout", timer });
        }
      }
      this.cluster.settle();
    }
  }

  broadcast(...commands: readonly Plain[]): void {
    this.cluster.input(this.led(), { type: "request", request: { type: "broadcast", commands } });
    this.cluster.settle();
  }

  delivered(id: NodeId): readonly Deliver[] {
    return this.cluster.outputs.flatMap(({ node, output }) => {
      return node === id && isTotalOrderOutput(output) && output.type === "deliver" ? [output] : [];
    });
  }
}

function copied(value: Plain): Plain {
  return decode(encode(value));
}

function stateOf<S extends Signature>({ durable, volatile }: State<TotalOrderView<S>>): State<S> {
  return { durable, volatile };
}

/** Defines the tests for one protocol. */
export function testRunnable<S extends Signature>(runnable: Runnable<S>): void {
  describe(`${runnable.name}, as a node runs it`, () => {
    test("has one leader, which knows the others, and a length for each timer", () => {
      const trio = new Trio(runnable);
      const leader = trio.led();
      const { term } = trio.view(leader);
      for (const id of members) {
        expect(trio.view(id)).toMatchObject({ leader, term, learners: [], isSettled: true });
        expect([...trio.view(id).voters].sort()).toEqual(members);
        const { config, life } = trio.node(id);
        const followers = life === null ? null : runnable.followers(config, stateOf<S>(life.memory));
        const others = members.filter((other) => other !== id);
        expect(followers?.map(({ node }) => node) ?? null).toEqual(id === leader ? others : null);
        const lengths = runnable.timers(setupOf(id));
        for (const timer of life?.timers ?? []) expect(lengths[timer].maxMs).toBeGreaterThan(0);
      }
    });

    test("shows its log as it delivers it", () => {
      const trio = new Trio(runnable);
      trio.broadcast("x", { y: [Uint8Array.of(1)] });
      trio.broadcast(null);
      trio.broadcast("last");
      trio.led();
      for (const id of members) {
        const { disk } = trio.node(id);
        const { commitIndex, lastIndex } = trio.view(id);
        expect(lastIndex).toBeGreaterThanOrEqual(commitIndex);
        const delivered = trio.delivered(id);
        expect(delivered.map(({ command }) => command)).toEqual(["x", { y: [Uint8Array.of(1)] }, null, "last"]);
        // A protocol may write what it has just delivered a little later.
        const stored = delivered.slice(0, Math.max(3, runnable.logged(disk).length));
        expect(runnable.deliveries(disk, 0, commitIndex)).toEqual(stored);
        expect(runnable.logged(disk)).toEqual(stored.map(({ command }) => command));
        const [first] = stored;
        expect(runnable.deliveries(disk, first?.index ?? 0, commitIndex)).toEqual(stored.slice(1));
      }
    });

    test("sends each command once to a member whose line takes longer than an election timeout", () => {
      const trio = new Trio(runnable);
      trio.broadcast("x");
      const leader = trio.led();
      trio.beat();
      trio.slow = members.find((id) => id !== leader) ?? null;
      for (const command of ["first", "second"]) trio.broadcast(command);
      for (let times = 0; times < 5; times++) trio.beat();
      const copies = (): number =>
        trio.delayed.filter(({ message }) => JSON.stringify(message).includes("second")).length;
      const before = copies();
      const { slow } = trio;
      for (const envelope of trio.delayed.splice(0)) {
        trio.slow = null;
        trio.cluster.deliver(envelope);
        trio.slow = slow;
        trio.cluster.settle();
      }
      expect([before, copies()]).toEqual([1, 0]);
    });

    test("tells messages with entries from heartbeats", () => {
      const trio = new Trio(runnable);
      const leader = trio.led();
      trio.beat();
      trio.slow = members.find((id) => id !== leader) ?? null;
      trio.beat();
      trio.broadcast("entry");
      trio.beat();
      const kinds = trio.delayed.map(({ message }) => {
        const read = runnable.readMessage(message);
        return [read !== null && runnable.hasEntries(read), JSON.stringify(message).includes('"entry"')].join();
      });
      expect(new Set(kinds)).toEqual(new Set(["false,false", "true,true"]));
    });

    test("finds the entries in the messages with which a member catches up after a start", () => {
      const trio = new Trio(runnable);
      const leader = trio.led();
      trio.slow = members.find((id) => id !== leader) ?? null;
      trio.broadcast("entry");
      trio.slow = null;
      trio.received.length = 0;
      for (const id of members) trio.cluster.crash(id);
      trio.cluster.settle();
      trio.broadcast("entry");
      trio.beat();
      const carriers = trio.received.filter((message) => JSON.stringify(message).includes('"entry"'));
      const others = carriers.filter((message) => !runnable.hasEntries(message));
      expect(carriers.length).toBeGreaterThan(others.length);
      // What a new leader gets in its election does not wait.
      for (const message of others) expect(JSON.stringify(message)).toContain('"type":"promise"');
    });

    test("refuses messages of another form", () => {
      expect(runnable.readMessage({ type: "hello" })).toBeNull();
      expect(runnable.readMessage(null)).toBeNull();
    });

    test("replaces the beginning of its log by a snapshot, and continues after a restart", () => {
      const trio = new Trio(runnable);
      trio.broadcast("x", "y");
      for (const id of members) {
        const index = trio.delivered(id).at(-1)?.index ?? 0;
        trio.cluster.input(id, { type: "request", request: { type: "compact", index, chunks: ["s1", "s2"] } });
        trio.cluster.settle();
        expect(runnable.snapshot(trio.node(id).disk)).toEqual({ applied: index, chunks: ["s1", "s2"] });
      }
      for (const id of members) trio.cluster.crash(id);
      trio.cluster.settle();
      trio.broadcast("z");
      for (const id of members) expect(trio.delivered(id).map(({ command }) => command)).toEqual(["x", "y", "z"]);
    });

    test("begins a new cluster with a snapshot, after a given term", () => {
      const trio = new Trio(runnable, () => runnable.restored(["s1"], 7, members));
      trio.broadcast("x");
      for (const id of members) {
        expect(trio.view(id).term).toBeGreaterThan(7);
        const restores = trio.cluster.outputs.filter(({ node, output }) => node === id && output.type === "restore");
        expect(restores.map(({ output }) => Reflect.get(output, "chunks"))).toEqual([["s1"]]);
        expect(trio.delivered(id).map(({ command }) => command)).toEqual(["x"]);
      }
    });

    const { changeMembership } = runnable;
    test.skipIf(changeMembership === null)("removes a member, and the others continue", () => {
      const trio = new Trio(runnable);
      trio.broadcast("x");
      const leader = trio.led();
      const rest = members.filter((id) => id === leader || id !== members.find((other) => other !== leader));
      const request = changeMembership?.(rest, []);
      if (request !== undefined) trio.cluster.input(leader, { type: "request", request });
      trio.cluster.settle();
      expect(trio.view(leader)).toMatchObject({ leader, voters: rest, learners: [], isSettled: true });
      trio.cluster.input(leader, { type: "request", request: { type: "broadcast", commands: ["y"] } });
      trio.cluster.settle();
      for (const id of rest) {
        const delivered = trio.delivered(id).map(({ command }) => command);
        // Some protocols tell the others with the next heartbeat.
        expect([["x"], ["x", "y"]]).toContainEqual(delivered);
      }
      expect(trio.delivered(leader).map(({ command }) => command)).toEqual(["x", "y"]);
    });

    test.skipIf(changeMembership === null)("lets a member join, which gets the log", () => {
      const trio = new Trio(runnable);
      trio.broadcast("x");
      const leader = trio.led();
      const change = (voters: readonly NodeId[], learners: readonly NodeId[]): void => {
        const request = changeMembership?.(voters, learners);
        if (request !== undefined) trio.cluster.input(leader, { type: "request", request });
        trio.cluster.settle();
        trio.beat();
        expect(trio.view(JOINING)).toMatchObject({ leader, voters, learners, isSettled: true });
        expect(trio.delivered(JOINING).map(({ command }) => command)).toEqual(["x"]);
      };
      if (runnable.hasNoLearners !== true) change(members, [JOINING]);
      change([...members, JOINING], []);
      trio.cluster.input(leader, { type: "request", request: { type: "broadcast", commands: ["y"] } });
      trio.cluster.settle();
      trio.beat();
      for (const id of [...members, JOINING]) {
        expect(trio.delivered(id).map(({ command }) => command)).toEqual(["x", "y"]);
      }
    });

    const { transferLeadership } = runnable;
    test.skipIf(transferLeadership === null)("hands the role of the leader over", () => {
      const trio = new Trio(runnable);
      const leader = trio.led();
      const next = members.find((id) => id !== leader) ?? leader;
      const request = transferLeadership?.(next);
      if (request !== undefined) trio.cluster.input(leader, { type: "request", request });
      trio.cluster.settle();
      expect(trio.led()).toBe(next);
    });
  });
}
