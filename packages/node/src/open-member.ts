/** Connects a node's member with its disk, its transport and its protocol. */

import { randomBytes } from "node:crypto";
import type { Signature } from "@quorate/core";
import type { Admission } from "./admission/admission.ts";
import type { DroppedMessages } from "./admission/dropped.ts";
import type { HeardDirectories } from "./admission/heard.ts";
import { NAMED_PROTOCOL } from "./admission/introduction.ts";
import { listingOf } from "./admission/prepare.ts";
import type { Listing } from "./admission/rules.ts";
import type { NodeOptions } from "./config/options.ts";
import type { Peers } from "./peers/index.ts";
import type { ProtocolSetup, Runnable } from "./protocols/index.ts";
import { chunksIn } from "./protocols/runnable.ts";
import type { Recording } from "./recording/index.ts";
import { commonShares, heapFeature } from "./server/common-shares.ts";
import { heapFullMs } from "./server/heap.ts";
import type { Identity } from "./server/identity.ts";
import { LEASE_LOTS } from "./server/lease-lots.ts";
import { LogLimits } from "./server/log-limits.ts";
import { Member } from "./server/member.ts";
import type { MemberEvents } from "./server/member-options.ts";
import { ReplicatedStore } from "./server/replication.ts";
import { monotonicClock } from "./shell/clock.ts";
import type { SpareMemory } from "./spare-memory.ts";
import type { Storage } from "./storage/index.ts";
import type { MemberId } from "./store/types.ts";
import type { Spans } from "./telemetry/spans.ts";
import { version } from "./version.ts";

const PENDING_MAX = 20_000;
/** Announces to the others that this member reads the pages of a snapshot in encoded form. */
const ENCODED_PAGES = "encodedPages";
/** A member with this feature finishes a compaction that it finds unfinished in a snapshot. */
const UNFINISHED_COMPACTIONS = "unfinishedCompactions";
/** A member with this feature reads a snapshot whose history has segments. */
const SEGMENTS = "segments";

export const FEATURES: readonly string[] = [
  ENCODED_PAGES,
  UNFINISHED_COMPACTIONS,
  LEASE_LOTS,
  SEGMENTS,
  NAMED_PROTOCOL,
  heapFeature(),
];

export type MemberParts<S extends Signature> = {
  readonly recording: Recording<S> | null;
  readonly runnable: Runnable<S>;
  readonly options: NodeOptions;
  readonly telemetry: { readonly member: MemberEvents };
  readonly setup: ProtocolSetup;
  readonly identity: Identity;
  readonly storage: Storage<S["durable"]>;
  readonly spare: SpareMemory;
  readonly spans: Spans | null;
};

export function openMember<S extends Signature>(
  {
    recording,
    runnable,
    options,
    telemetry,
    setup,
    identity,
    storage,
    spare,
    spans,
    heard,
    dropped,
  }: MemberParts<S> & { readonly heard: HeardDirectories; readonly dropped: DroppedMessages },
  peers: Peers,
  admission: Admission,
  clientUrls: () => readonly string[] | null,
  onFailure: (error: unknown) => void,
): Member {
  const requestTimeoutMs = 5_000 + 2 * options.electionMs;
  const shares = commonShares(peers);
  /** If the exchange fails, the member stays without a leader, and so asks for the list again. */
  const onListed = async (by: MemberId, listing: Listing): Promise<void> => {
    if (!admission.isAdmitted && (await heard.exchange(by))) admission.onListed(by, listing);
  };
  return new Member({
    identity,
    name: options.name,
    clientUrls,
    token: options.token,
    version,
    peers,
    namedUrls: options.initialCluster.filter(({ name }) => name !== options.name).map(({ peerUrls }) => peerUrls),
    onListed: (members, by) => {
      onListed(by, listingOf({ ...identity, members })).catch(onFailure);
    },
    replicate: (listener, forward) => {
      const { durable } = storage;
      if (durable === null) throw new Error("A member begins with what its disk holds.");
      return new ReplicatedStore<S>({
        runnable,
        protocol: recording?.protocol ?? runnable.protocol,
        observer: recording?.observer() ?? null,
        setup,
        origin: `${identity.memberId}/${randomBytes(8).toString("hex")}`,
        durable,
        write: (state, committed) =>
          spans?.run("flush", {}, () => storage.write(state, committed)) ?? storage.write(state, committed),
        storage,
        send: (to, message) => {
          const isBulk = chunksIn(runnable, message).length > 0;
          if (admission.isAdmitted) peers.send(to, message, runnable.isInOrder(message), isBulk);
          else dropped.noteUnsent(to);
        },
        readsEncodedPages: (of) => peers.hasFeature(of, ENCODED_PAGES),
        finishesCompactions: (of) => peers.hadFeature(of, UNFINISHED_COMPACTIONS),
        readsSegments: (of) => peers.hadFeature(of, SEGMENTS),
        commonShares: shares,
        spare,
        lines: peers,
        forward,
        requestTimeoutMs,
        pendingMax: PENDING_MAX,
        compaction: new LogLimits(options.snapshotCount, spare),
        clock: monotonicClock,
        random: Math.random,
        listener,
        spans,
      });
    },
    requestTimeoutMs,
    electionMs: options.electionMs,
    quotaBytes: options.quotaBytes,
    memoryFullMs: heapFullMs,
    commonShares: shares,
    strictReconfiguration: options.strictReconfiguration,
    autoCompaction: options.autoCompaction,
    diskSize: () => storage.size(),
    isAdmitted: () => admission.isAdmitted,
    isUnmarked: () => admission.isUnmarked,
    onFounded: (origin, isFirst) => {
      admission.onFounded(origin, isFirst);
    },
    clock: monotonicClock,
    events: telemetry.member,
    spans,
    onFailure,
  });
}
