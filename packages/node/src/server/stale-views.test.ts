/**
 * Storage may know a higher commit index than the durable state of Viewstamped Replication has. After a restart, the primary of a view that
 * has long ended must not replace the entries in between.
 */

import { nodeId } from "@quorate/core";
import type { Input, NodeId, State } from "@quorate/core";
import { viewstampedReplication as protocol } from "@quorate/core/viewstamped-replication";
import type { ViewstampedReplication as Vr } from "@quorate/core/viewstamped-replication";
import { expect, test } from "vitest";
import { viewstampedReplicationRunnable as runnable } from "../protocols/viewstamped-replication.ts";
import { FakeClock } from "../shell/fake-clock.ts";
import { inFolder } from "../storage/harness.ts";
import { openStorage } from "../storage/index.ts";
import { ReplicatedStore } from "./replication.ts";
import { QUIET_LISTENER } from "./testing/quiet-listener.ts";
import { IDLE, put, setup, turn } from "./testing/replication-rig.ts";

const { layout } = runnable;
const voters = ["a", "b", "c", "d", "e", "f", "g"].map(nodeId);
const setupOf = (self: NodeId) => ({ ...setup, self, voters, asksBeforeElection: false, commandsPerMessageMax: 1 });

type Sent = { readonly from: NodeId; readonly to: NodeId; readonly message: Vr["message"] };
type Choice = (message: Vr["message"]) => boolean;

/** The members a to f are only the protocol, and lead the views 1 to 6. The member g has a store and a disk. */
class Seven {
  readonly #states = new Map<string, State<Vr>>();
  readonly #sent: Sent[] = [];
  readonly #commands: number;

  /** @param commands after so many, g saves its store */
  constructor(commands: number) {
    this.#commands = commands;
  }

  step(name: string, input: Input<Vr>): void {
    const from = nodeId(name);
    const config = runnable.config(setupOf(from));
    const before = this.#states.get(name) ?? protocol.start(config, protocol.initial(config)).state;
    const { state, effects } = protocol.step(config, before, input);
    this.#states.set(name, state);
    for (const effect of effects) if (effect.type === "send") this.#sent.push({ from, ...effect });
    if (state.durable !== before.durable) this.step(name, { type: "persisted", durable: state.durable });
  }

  write(name: string, key: string): void {
    const commands = [{ origin: name, number: 1, command: put(key) }];
    this.step(name, { type: "request", request: { type: "broadcast", commands } });
  }

  miss(names: string): void {
    for (const name of names) this.step(name, { type: "timeout", timer: "silence" });
  }

  /** Delivers messages until no chosen one is left. All others stay on their way. */
  deliver(senders: string, receivers: string, isChosen: Choice = () => true): void {
    for (const { from, to, message } of this.#take(senders, receivers, isChosen))
      this.step(to, { type: "receive", from, message });
  }

  *#take(senders: string, receivers: string, isChosen: Choice = () => true): Generator<Sent> {
    const isNext = ({ from, to, message }: Sent) =>
      senders.includes(from) && receivers.includes(to) && isChosen(message);
    while (this.#sent.some(isNext)) yield* this.#sent.splice(this.#sent.findIndex(isNext), 1);
  }

  /** Starts g, lets it talk to these members, and stops it. Returns the commands that it has applied. */
  async live(directory: string, peers: string): Promise<readonly unknown[]> {
    const own = setupOf(nodeId("g"));
    const storage = await openStorage({ directory, identity: { clusterId: "c", memberId: "g" }, layout, sync: false });
    const applied: unknown[] = [];
    let written = Promise.resolve();
    const member = new ReplicatedStore<Vr>({
      ...IDLE,
      runnable,
      protocol,
      setup: own,
      origin: "g",
      durable: storage.durable ?? protocol.initial(runnable.config(own)),
      write: (state, committed) => (written = storage.write(state, committed)),
      storage,
      send: (to, message) => this.#sent.push({ from: own.self, to, message }),
      compaction: { commands: this.#commands, bytes: 1_000_000, kept: 0.1, changedBytes: Infinity },
      clock: new FakeClock(),
      listener: { ...QUIET_LISTENER, onApplied: (_, command) => applied.push(command) },
    });
    member.begin();
    await member.ready;
    for (const { from, message } of this.#take(peers, "g")) {
      member.receive(from, message);
      await turn();
      await written;
      await turn();
      this.deliver("g", peers);
    }
    member.stop();
    await storage.close();
    return applied;
  }
}

test.each([
  ["applies no other one in its place", false],
  ["starts from its saved store", true],
])("a restarted member keeps a committed entry that a replaced primary lacks, and %s", (_, saves) =>
  inFolder(async (directory) => {
    const seven = new Seven(saves ? 1 : 100);
    // In view 1, only a and g get the write.
    seven.miss("abcdef");
    seven.deliver("abcdef", "abcdef");
    seven.write("a", "committed");
    expect(await seven.live(directory, "a")).toEqual([]);

    // The messages for view 2 are late. View 3 begins without the write, and only its primary knows that.
    seven.miss("defdef");
    seven.deliver("def", "c");
    if (!saves) seven.write("c", "never committed");

    // View 4 commits the first write, and ends the epoch.
    seven.miss("def");
    seven.deliver("adef", "adef", ({ view }) => view === 4);
    seven.step("d", { type: "request", request: { type: "reconfigure", nodes: voters.filter((of) => of !== "c") } });
    seven.deliver("adef", "adef", ({ view }) => view >= 4);

    // From the next epoch, b gets only that write. Then it begins view 2, and tells g that the write is committed.
    seven.deliver("d", "b", ({ view }) => view > 4);
    seven.deliver("b", "d");
    seven.deliver("d", "b", ({ type }) => type === "newState");
    seven.deliver("def", "b", ({ view }) => view === 2);
    expect(await seven.live(directory, "b")).toEqual([put("committed")]);

    const again = saves ? [] : [put("committed")];
    expect(await seven.live(directory, "c")).toEqual(again);
    expect(await seven.live(directory, "")).toEqual(again);
  }),
);
