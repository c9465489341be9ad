/** What happens to commands when the leader changes or a member is lost: three replicated stores, with a network and a clock that the test controls. */

import { nodeId } from "@quorate/core";
import type { NodeId, Plain, Signature } from "@quorate/core";
import { afterEach, expect, test } from "vitest";
import type { ProtocolSetup, Runnable } from "../protocols/index.ts";
import { loadProtocol } from "../protocols/load.ts";
import { FakeClock } from "../shell/fake-clock.ts";
import { revisionOf } from "../store/index.ts";
import { ReplicatedStore } from "./replication.ts";
import type { Replication } from "./replication-types.ts";
import { QUIET_LISTENER } from "./testing/quiet-listener.ts";
import { CHANGED_BYTES, IDLE, put, setup, turn } from "./testing/replication-rig.ts";

const voters = ["00000000000000a1", "00000000000000b2", "00000000000000c3"].map(nodeId);
/** The time that a message takes. */
const STEP_MS = 20;

class Cluster {
  readonly clock = new FakeClock();
  readonly stores = new Map<NodeId, Replication>();
  /** The members that neither send nor receive. */
  readonly cutOff = new Set<NodeId>();
  /** Ends the connections on which forwarded commands are unanswered. */
  readonly breaks: (() => void)[] = [];
  readonly outcomes: string[] = [];
  isLost = (_to: NodeId, _message: Plain) => false;
  #onTheWay: (() => void)[] = [];

  add<S extends Signature>(runnable: Runnable<S>, own: ProtocolSetup): void {
    const { self } = own;
    const store = new ReplicatedStore<S>({
      ...IDLE,
      pendingMax: 1_000,
      runnable,
      protocol: runnable.protocol,
      setup: own,
      origin: self,
      durable: runnable.protocol.initial(runnable.config(own)),
      write: () => Promise.resolve(),
      send: (to, message) =>
        this.#carry(self, to, () => this.isLost(to, message) || this.at(to).receive(self, message)),
      forward: (to, commands) =>
        new Promise((resolve, reject) => {
          this.breaks.push(() => reject(new Error("closed")));
          this.#carry(self, to, async () => {
            const verdict = await this.at(to).takeForwarded(commands)?.catch(reject);
            if (verdict !== undefined) this.#carry(to, self, () => resolve(verdict));
          });
        }),
      compaction: { commands: 10_000, bytes: 1_000_000, kept: 0.1, changedBytes: CHANGED_BYTES },
      random: () => voters.indexOf(self) / voters.length,
      clock: this.clock,
      listener: QUIET_LISTENER,
    });
    this.stores.set(self, store);
    store.begin();
  }

  at(node: NodeId): Replication {
    return this.stores.get(node) ?? expect.fail(`${node} is not a member`);
  }

  write(node: NodeId): void {
    this.at(node)
      .propose(put("key"))
      .then(
        () => this.outcomes.push("done"),
        ({ fault }) => this.outcomes.push(fault),
      );
  }

  async pass(ms: number, onStep = () => {}): Promise<void> {
    for (let passed = 0; passed < ms; passed += STEP_MS) {
      onStep();
      await turn();
      this.clock.advance(STEP_MS);
      for (const arrive of this.#onTheWay.splice(0)) arrive();
      await turn();
    }
  }

  #carry(from: NodeId, to: NodeId, arrive: () => unknown): void {
    if (!this.cutOff.has(from) && !this.cutOff.has(to)) this.#onTheWay.push(arrive);
  }
}

let cluster: Cluster;

afterEach(() => {
  for (const store of cluster.stores.values()) store.stop();
});

/** Starts the cluster, and returns its leader and the others. */
async function start(protocol: string, change: Partial<ProtocolSetup> = {}) {
  cluster = new Cluster();
  const use = (await loadProtocol(protocol)) ?? expect.fail(`${protocol} is unknown`);
  use((runnable) => voters.forEach((self) => cluster.add(runnable, { ...setup, ...change, self, voters })));
  await cluster.pass(3 * setup.electionMs);
  const leader = voters.find((node) => cluster.at(node).view.leader === node) ?? expect.fail("no leader");
  const [next = leader, other = leader] = voters.filter((node) => node !== leader);
  return { leader, next, other };
}

const electing = ["raft", "multi-paxos", "viewstamped-replication", "zab"];

test.each(electing)("%s: a write that was sent to a lost leader fails once the next one serves", async (protocol) => {
  const { leader, next, other } = await start(protocol);
  cluster.cutOff.add(leader);
  for (const node of [next, other]) cluster.write(node);
  await cluster.pass(STEP_MS);
  expect(cluster.at(next).awaitsVerdictOf(leader)).toBe(true);
  for (const end of cluster.breaks) end();
  await cluster.pass(setup.electionMs / 2);
  expect(cluster.at(next).awaitsVerdictOf(leader)).toBe(false);
  expect(cluster.outcomes).toEqual([]);
  await cluster.pass(3 * setup.electionMs);
  expect(cluster.outcomes).toEqual(["timeout", "timeout"]);
  expect(revisionOf(cluster.at(next).store)).toBe(1);
});

test.each(electing)("%s: a write that the lost leader has passed on succeeds", async (protocol) => {
  const { leader, other } = await start(protocol);
  cluster.write(other);
  // It arrives, and the leader sends its entry.
  await cluster.pass(STEP_MS);
  cluster.cutOff.add(leader);
  for (const end of cluster.breaks) end();
  await cluster.pass(4 * setup.electionMs);
  expect(cluster.outcomes).toEqual(["done"]);
});

test.each(electing)("%s: the write of a leader that was cut off fails once that is back", async (protocol) => {
  const { leader } = await start(protocol);
  cluster.cutOff.add(leader);
  cluster.write(leader);
  await cluster.pass(4 * setup.electionMs);
  cluster.cutOff.clear();
  for (const store of cluster.stores.values()) store.reportLoss(leader);
  await cluster.pass(3 * setup.electionMs);
  expect(cluster.outcomes).toEqual(["timeout"]);
});

test("a write that was lost fails once the same member leads in a later term", async () => {
  const { leader, next, other } = await start("raft");
  cluster.cutOff.add(other);
  cluster.write(other);
  await cluster.pass(STEP_MS);
  for (const end of cluster.breaks) end();
  cluster.at(leader).transferLeadership(next);
  await cluster.pass(setup.electionMs / 4);
  cluster.at(next).transferLeadership(leader);
  await cluster.pass(setup.electionMs / 4);
  cluster.cutOff.clear();
  await cluster.pass(3 * setup.electionMs);
  expect(cluster.at(other).view.leader).toBe(leader);
  expect(cluster.outcomes).toEqual(["timeout"]);
});

test("fixed-leader: a write outlasts a time without a quorum", async () => {
  const { leader } = await start("fixed-leader");
  cluster.cutOff.add(leader);
  cluster.write(leader);
  await cluster.pass(4 * setup.electionMs);
  expect(cluster.at(leader).view.leader).toBe(null);
  cluster.cutOff.clear();
  await cluster.pass(3 * setup.electionMs);
  expect(cluster.outcomes).toEqual(["done"]);
});

test("a write keeps its timeout if its member finds the same leader again, since that may still have it", async () => {
  const { leader, other } = await start("raft");
  cluster.cutOff.add(other);
  cluster.write(other);
  await cluster.pass(3 * setup.electionMs);
  expect(cluster.at(other).view.leader).toBe(null);
  for (const end of cluster.breaks) end();
  cluster.cutOff.clear();
  await cluster.pass(setup.electionMs);
  expect(cluster.at(other).view.leader).toBe(leader);
  expect(cluster.outcomes).toEqual([]);
});

test("paxos-rounds: writes outlast the coordinator, also those that its successor decides late", async () => {
  const { leader, next, other } = await start("paxos-rounds");
  cluster.cutOff.add(leader);
  await cluster.pass(80 * STEP_MS, () => [next, other].forEach((node) => cluster.write(node)));
  await cluster.pass(setup.electionMs);
  expect(cluster.outcomes).toEqual(Array(160).fill("done"));
});

test("paxos-rounds: a coordinator that is lost during a round costs one timeout", async () => {
  const { leader, next, other } = await start("paxos-rounds");
  // One other member accepts its proposal, and no vote arrives.
  cluster.isLost = (to, message) => to === other || JSON.stringify(message).includes('"voted"');
  cluster.write(leader);
  await cluster.pass(2 * STEP_MS);
  cluster.cutOff.add(leader);
  cluster.isLost = () => false;
  cluster.write(next);
  await cluster.pass(1.5 * setup.electionMs);
  expect(cluster.outcomes).toEqual(["done"]);
});

test("paxos-rounds: a member that has lagged votes again while writes go on, so that another one can be lost", async () => {
  const { leader, next, other } = await start("paxos-rounds");
  const write = () => cluster.write(leader);
  cluster.cutOff.add(other);
  await cluster.pass(5 * STEP_MS, write);
  cluster.cutOff.clear();
  await cluster.pass(20 * STEP_MS, write);
  cluster.cutOff.add(next);
  await cluster.pass(5 * STEP_MS, write);
  await cluster.pass(setup.electionMs / 4);
  expect(cluster.outcomes).toEqual(Array(30).fill("done"));
});

test("paxos-rounds: a replaced coordinator gets more writes through than a round takes, while another member writes", async () => {
  const { leader, next } = await start("paxos-rounds");
  const count = 3 * setup.commandsPerMessageMax;
  cluster.cutOff.add(leader);
  for (let made = 0; made < count; made += 1) cluster.write(leader);
  await cluster.pass(1.5 * setup.electionMs);
  expect(cluster.at(next).view.leader).toBe(next);
  cluster.cutOff.clear();
  await cluster.pass(
    setup.electionMs / 2,
    () =>
      void cluster
        .at(next)
        .propose(put("other"))
        .catch(() => undefined),
  );
  expect(cluster.outcomes).toEqual(Array(count).fill("done"));
});

test.each(["the coordinator", "another member"])(
  "paxos-rounds: writes at %s outlast a short break of its links, and the coordinator stays",
  async (where) => {
    const { leader, other } = await start("paxos-rounds");
    const writer = where === "the coordinator" ? leader : other;
    cluster.cutOff.add(writer);
    await cluster.pass(3 * STEP_MS, () => cluster.write(writer));
    cluster.cutOff.clear();
    for (const node of voters) cluster.at(writer).reportLoss(node);
    await cluster.pass(setup.electionMs / 4);
    expect(cluster.outcomes).toEqual(["done", "done", "done"]);
    await cluster.pass(2 * setup.electionMs);
    expect(voters.map((node) => cluster.at(node).view.leader)).toEqual([leader, leader, leader]);
  },
);

test.each(electing)(
  "%s: a member that lags catches up while more is written than one message holds in a round trip",
  async (protocol) => {
    const { leader, other } = await start(protocol, { commandsPerMessageMax: 4 });
    const write = () => {
      for (let made = 0; made < 4; made += 1) cluster.write(leader);
    };
    cluster.cutOff.add(other);
    await cluster.pass(15 * STEP_MS, write);
    cluster.cutOff.clear();
    cluster.at(leader).reportLoss(other);
    await cluster.pass(20 * STEP_MS, write);
    expect(cluster.at(leader).applied - cluster.at(other).applied).toBeLessThanOrEqual(8);
  },
);

test.each([...electing, "fixed-leader"])("%s: each write during a handover is applied once", async (protocol) => {
  const { leader, next } = await start(protocol);
  const writeAtAll = () => voters.forEach((node) => cluster.write(node));
  await cluster.pass(10 * STEP_MS, writeAtAll);
  expect(cluster.at(leader).transferLeadership(next)).toBe(true);
  await cluster.pass(30 * STEP_MS, writeAtAll);
  await cluster.pass(setup.electionMs);
  expect(cluster.at(leader).view.leader).toBe(next);
  expect(cluster.outcomes).toEqual(Array(120).fill("done"));
  expect(revisionOf(cluster.at(leader).store)).toBe(1 + 120);
});
