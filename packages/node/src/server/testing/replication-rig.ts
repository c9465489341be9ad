/** A replicated store for tests, with a disk and a clock that the test controls. */

import { nodeId } from "@quorate/core";
import type { NodeId, Raft } from "@quorate/core";
import type { ProtocolSetup } from "../../protocols/index.ts";
import { raftRunnable } from "../../protocols/raft.ts";
import { FakeClock } from "../../shell/fake-clock.ts";
import type { Checkpoint } from "../../storage/index.ts";
import type { PutOp } from "../../store/types.ts";
import { ReplicatedStore } from "../replication.ts";
import type { ReplicationOptions } from "../replication-types.ts";
import { QUIET_LISTENER } from "./quiet-listener.ts";

export const self: NodeId = nodeId("00000000000000a1");
export const setup: ProtocolSetup = {
  self,
  cluster: "c",
  voters: [self],
  asksBeforeElection: true,
  heartbeatMs: 100,
  electionMs: 1_000,
  bytesPerMessageMax: 1_000_000,
  commandsPerMessageMax: 256,
};

export function put(key: string): PutOp {
  return { type: "put", key, value: "v", lease: "0", prevKv: false, ignoreValue: false, ignoreLease: false };
}

/** Lets a shell take its turn. */
export async function turn(): Promise<void> {
  for (let at = 0; at < 3; at++) await new Promise((resolve) => setImmediate(resolve));
}

export const nothing = (): void => undefined;
export const initial: Raft["durable"] = raftRunnable.protocol.initial(raftRunnable.config(setup));

/** The limit for changes that are not on the disk. */
export const CHANGED_BYTES = 1_000_000;

const done = (): Promise<void> => Promise.resolve();

type Idle =
  | "storage"
  | "readsEncodedPages"
  | "finishesCompactions"
  | "readsSegments"
  | "lines"
  | "forward"
  | "requestTimeoutMs"
  | "pendingMax"
  | "random";

/** The options of a store that records nothing, forwards nothing, and has a new disk that does nothing. */
export const IDLE: Pick<ReplicationOptions<Raft>, Idle> & { readonly observer: null; readonly spans: null } = {
  storage: {
    committed: 0,
    checkpoint: null,
    settle: done,
    save: done,
    storeChunks: done,
    changedBytes: 0,
    room: () => null,
  },
  readsEncodedPages: () => true,
  finishesCompactions: () => true,
  readsSegments: () => true,
  lines: { arrived: done, receivingMs: () => 0 },
  forward: () => Promise.resolve({ type: "unsent" }),
  requestTimeoutMs: 1_000_000,
  pendingMax: 100,
  random: () => 0,
  observer: null,
  spans: null,
};

/** What is left out is that of a new member with a disk that does nothing. */
type Given = {
  readonly clock: FakeClock;
  readonly setup?: ProtocolSetup;
  readonly durable?: Raft["durable"];
  readonly committed?: number;
  readonly commandsMax: number;
  readonly checkpoint?: Checkpoint | null;
  readonly save?: (checkpoint: Checkpoint) => Promise<void>;
  readonly storeChunks?: () => Promise<void>;
  readonly settle?: (committed: number) => Promise<void>;
  readonly write?: (durable: Raft["durable"], committed: number) => Promise<void>;
  readonly send?: (to: NodeId, message: Raft["message"]) => void;
  readonly finishesCompactions?: () => boolean;
  readonly onRefused?: (refusal: unknown) => void;
  readonly onApplied?: () => void;
};

export function open({
  clock,
  setup: chosen = setup,
  durable = initial,
  committed = 0,
  commandsMax,
  checkpoint = null,
  save = done,
  storeChunks = done,
  settle = done,
  write = done,
  send = nothing,
  finishesCompactions = () => true,
  onRefused = nothing,
  onApplied = nothing,
}: Given): ReplicatedStore<Raft> {
  return new ReplicatedStore<Raft>({
    ...IDLE,
    runnable: raftRunnable,
    protocol: raftRunnable.protocol,
    setup: chosen,
    origin: "o",
    durable,
    write,
    storage: { ...IDLE.storage, committed, checkpoint, save, storeChunks, settle },
    send,
    finishesCompactions,
    compaction: { commands: commandsMax, bytes: 1_000_000, kept: 0.1, changedBytes: CHANGED_BYTES },
    clock,
    listener: { ...QUIET_LISTENER, onRefused, onApplied },
  });
}

type Written = { readonly durable: Raft["durable"]; readonly committed: number };

/** A leader, a function that lets its disk continue, and what it has written. */
export async function leader(storeChunks?: () => Promise<void>): Promise<{
  readonly store: ReplicatedStore<Raft>;
  readonly flush: () => Promise<void>;
  readonly written: readonly Written[];
  readonly saved: readonly Checkpoint[];
}> {
  const clock = new FakeClock();
  const flushes: (() => void)[] = [];
  const written: Written[] = [];
  const saved: Checkpoint[] = [];
  const save = (checkpoint: Checkpoint): Promise<void> => {
    saved.push(checkpoint);
    return Promise.resolve();
  };
  const write = (durable: Raft["durable"], committed: number): Promise<void> => {
    written.push({ durable, committed });
    return new Promise((resolve) => flushes.push(resolve));
  };
  const store = open({
    clock,
    commandsMax: 20,
    save,
    ...(storeChunks === undefined ? {} : { storeChunks }),
    write,
  });
  const flush = async (): Promise<void> => {
    await turn();
    flushes.shift()?.();
    await turn();
  };
  store.begin();
  // Its vote, and the first entry of a leader. A longer step would count as a pause.
  while (store.view.leader !== self || store.view.commitIndex === 0) {
    clock.advance(setup.heartbeatMs / 2);
    await flush();
  }
  return { store, flush, written, saved };
}
