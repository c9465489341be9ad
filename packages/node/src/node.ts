/** A whole node: disk, transport, protocol in its shell, member, client API. The package's main flow begins here. */

import { dirname } from "node:path";
import { nodeId } from "@quorate/core";
import type { NodeId, Signature } from "@quorate/core";
import { DroppedMessages } from "./admission/dropped.ts";
import { withHistory } from "./admission/late-founder.ts";
import { hintOnUnknown, openAdmission, openHeard } from "./admission/open.ts";
import {
  demandFirst,
  demandOwn,
  demandProtocol,
  demandWelcome,
  recordOf,
  warnIfAlone,
  warnOfMove,
} from "./admission/prepare.ts";
import type { AdmissionRecord } from "./admission/record.ts";
import { openApi } from "./api/index.ts";
import type { Api, ApiMetrics, WatchFigures } from "./api/index.ts";
import type { NodeOptions } from "./config/options.ts";
import { addressOf, withPorts } from "./config/urls.ts";
import { askAt, RateLimitedLog, openPeers } from "./peers/index.ts";
import type { PeerAddress, PeerLog, Peers, PeerStatus } from "./peers/index.ts";
import { memoryShares } from "./memory.ts";
import { FEATURES, openMember } from "./open-member.ts";
import type { MemberParts } from "./open-member.ts";
import { loadProtocol, protocolNames } from "./protocols/load.ts";
import type { ProtocolSetup, Runnable } from "./protocols/index.ts";
import { renewalsOf } from "./renewals.ts";
import type { Renewals } from "./renewals.ts";
import { loadAllTls } from "./security/load-all.ts";
import type { TlsIdentity } from "./security/tls.ts";
import { DirectoryWatch } from "./directory-watch.ts";
import { endNode } from "./end-node.ts";
import type { NodeEnd } from "./end-node.ts";
import { endAll, SLOW_FLUSH_MS } from "./shutdown.ts";
import { BootstrapError, newIdentity, ServedBeforeError } from "./server/bootstrap.ts";
import type { AskCluster } from "./server/bootstrap.ts";
import { commonShares } from "./server/common-shares.ts";
import { heapFullMs, heapLeftBytes } from "./server/heap.ts";
import { SpareMemory } from "./spare-memory.ts";
import { firstVotersOf, readIdentity, writeIdentity } from "./server/identity.ts";
import type { Identity } from "./server/identity.ts";
import { demandCommitted, demandDurable } from "./server/lost-data.ts";
import type { Member } from "./server/member.ts";
import type { MemberEvents } from "./server/member-options.ts";
import { isProposal } from "./server/member-words.ts";
import { demandRestored } from "./server/restore-mark.ts";
import { demandFree } from "./sockets/free-address.ts";
import { membersOf } from "./store/index.ts";
import { systemError } from "./storage/error.ts";
import { openStorage, readableByOthers } from "./storage/index.ts";
import { openSpans } from "./telemetry/open-spans.ts";
import { openRecording } from "./recording/index.ts";
import type { Recording } from "./recording/index.ts";

/** The receivers of a node's events. */
export type Telemetry = { readonly log: PeerLog; readonly member: MemberEvents; readonly api: ApiMetrics };

/** A running node. */
export type RunningNode = {
  readonly member: Member;
  readonly peers: () => readonly PeerStatus[];
  readonly watches: () => WatchFigures;
  /** The part of their usual size that the limits for requests, answers, the log and the cache have now. */
  readonly limitsRatio?: () => number;
  /** For each use of TLS: when the first certificate expires that new connections need. */
  readonly certificateEnds?: () => readonly { readonly use: "peer" | "client"; readonly end: Date }[];
  /** Whether the data directory was renamed, or can't be opened again. The log has the reason. */
  readonly isRestartAtRisk?: () => boolean;
  readonly clientAddresses: readonly PeerAddress[];
  readonly peerAddresses: readonly PeerAddress[];
  /** Resolves with the reason if the node can't continue. It has then stopped. */
  readonly failed: Promise<Error>;
  /** That reason from the moment in which the node begins to end for it; null if it runs, or was stopped first. */
  readonly failure?: () => Error | null;
  /**
   * Transfers leadership, finishes running work, and closes everything. Resolves to `hung` if the disk does not answer: then
   * everything else is closed, and acknowledged data are on disk.
   */
  stop(): Promise<NodeEnd>;
  /** Whether the disk does not answer, including while the node stops. */
  isDiskHung(): boolean;
};

/** How long a joining member waits for the other members. */
const JOIN_MS = 5_000;
/** The maximal size of the entries in one message, as in etcd. A larger entry is sent alone. */
const MESSAGE_BYTES = 1024 * 1024;
const COMMANDS_PER_MESSAGE_MAX = 256;

/**
 * Starts a node.
 *
 * @param signal ends a start that waits for a pipe with a certificate or a key; it then rejects with the signal's reason
 * @throws BootstrapError, IdentityError, StorageError, TlsError or a listener's error (by rejection): then nothing runs
 */
export async function startNode(
  options: NodeOptions,
  telemetry: Telemetry,
  signal?: AbortSignal,
): Promise<RunningNode> {
  const protocol = await loadProtocol(options.protocol);
  if (protocol === null) {
    throw new BootstrapError(`There is no protocol ${options.protocol}; there is ${protocolNames.join(", ")}.`);
  }
  return await protocol((runnable) => start(runnable, options, telemetry, signal));
}

async function firstIdentity(options: NodeOptions, ask: AskCluster): Promise<Identity> {
  try {
    return await newIdentity(options, ask);
  } catch (error) {
    // If the member still runs here with another directory, its data are not lost, and the operator must not replace it.
    if (error instanceof ServedBeforeError) for (const url of options.listenPeerUrls) await demandFree(addressOf(url));
    throw error;
  }
}

async function start<S extends Signature>(
  runnable: Runnable<S>,
  options: NodeOptions,
  telemetry: Telemetry,
  signal: AbortSignal | undefined,
): Promise<RunningNode> {
  const { log } = telemetry;
  const { clientTls, peerTls } = await loadAllTls(options, (message) => log.warn({}, message), signal);
  demandRestored(options.dataDir);
  const known = readIdentity(options.dataDir);
  const askWithin = (ms: number): AskCluster => {
    return (urls, question) => askAt({ urls, tls: peerTls, log }, question, ms);
  };
  const ask = askWithin(JOIN_MS);
  const identity = known ?? (await firstIdentity(options, ask));
  demandProtocol(identity, options);
  demandFirst(options.dataDir, identity, known !== null);
  const setup = setupOf(options, identity);
  let onCorrupt: (error: Error) => void = () => undefined;
  const corrupted = new Promise<Error>((resolve) => {
    onCorrupt = resolve;
  });
  const { cacheBytes, callBytes } = memoryShares();
  const spare = new SpareMemory(callBytes, () => heapFullMs() > 0, heapLeftBytes);
  const storage = await openStorage({
    directory: options.dataDir,
    identity: { clusterId: identity.clusterId, memberId: identity.memberId },
    layout: runnable.layout,
    cacheBytes: () => spare.of(cacheBytes),
    sync: options.sync,
    onCorrupt,
    onLost: onCorrupt,
    onWeakLock: (reason) =>
      log.warn(
        { reason },
        "another container could open the data directory too, and damage it: install flock (util-linux or busybox), and use a file system with locks",
      ),
  });
  let recording: Recording<S> | null = null;
  try {
    // A restore may have begun before this process had the lock.
    demandRestored(options.dataDir);
    const readable = readableByOthers(options.dataDir);
    if (readable.length > 0)
      log.warn({ readable }, "other users of this machine can read the data: correct this with chmod go=");
    const record = recordOf(options.dataDir, identity, known !== null);
    const others = await demandWelcome(options.dataDir, identity, record, ask);
    const admission = withHistory(record, others, { ...runnable, dataDir: options.dataDir, identity });
    const hasServed = known !== null || admission.standing === "admitted";
    await demandDurable(runnable, setup, storage, hasServed, options);
    const resumed = storage.durable === null ? null : (runnable.resumption?.(setup.self, storage.durable) ?? null);
    if (resumed !== null) await demandCommitted(resumed, identity, admission, askWithin(options.electionMs));
    if (known === null) writeIdentity(options.dataDir, identity);
    const file = options.recordingFile ?? options.traceFile ?? null;
    recording = file === null ? null : await recordingOf(runnable, setup, file, telemetry);
    return await run({
      recording,
      runnable,
      options,
      telemetry,
      setup,
      identity,
      admission,
      storage,
      spare,
      corrupted,
      clientTls,
      peerTls,
      spans: await openSpans(),
    });
  } catch (error) {
    await endAll(
      [
        ["closing the storage", () => storage.close()],
        ["closing the recording", async () => await recording?.close()],
      ],
      log,
    );
    throw error;
  }
}

function setupOf(options: NodeOptions, identity: Identity): ProtocolSetup {
  return {
    self: nodeId(identity.memberId),
    cluster: identity.clusterId,
    voters: firstVotersOf(identity).map(nodeId),
    asksBeforeElection: options.preVote,
    heartbeatMs: options.heartbeatMs,
    electionMs: options.electionMs,
    commandsPerMessageMax: COMMANDS_PER_MESSAGE_MAX,
    bytesPerMessageMax: MESSAGE_BYTES,
  };
}

/** Records the protocol's inputs and results for `quorate-check recording`. */
function recordingOf<S extends Signature>(
  runnable: Runnable<S>,
  setup: ProtocolSetup,
  file: string,
  { log }: Telemetry,
): Promise<Recording<S>> {
  return openRecording({
    file,
    protocol: runnable.protocol,
    config: runnable.config(setup),
    node: setup.self,
    cluster: setup.cluster,
    onError: (error) => {
      log.warn({ file, reason: error.message }, "the recording has ended early; the member continues without it");
    },
  }).catch((error: unknown) => {
    const isOfSystem = error instanceof Error && "syscall" in error;
    throw isOfSystem ? systemError(dirname(file), "creating the recording", error) : error;
  });
}

type Given<S extends Signature> = MemberParts<S> & {
  readonly telemetry: Telemetry;
  readonly admission: AdmissionRecord;
  /** Resolves when a damaged page is read, or a file of the storage is lost. */
  readonly corrupted: Promise<Error>;
  readonly clientTls: TlsIdentity | null;
  readonly peerTls: TlsIdentity | null;
};

async function run<S extends Signature>(given: Given<S>): Promise<RunningNode> {
  const { options, telemetry, identity, storage, recording } = given;
  const { log } = telemetry;
  let announce: (error: Error) => void = () => undefined;
  const failed = new Promise<Error>((resolve) => {
    announce = resolve;
  });
  let member: Member | null = null;
  let transport: Peers | null = null;
  const place = (): string => storage.place();
  const heard = openHeard(place, given.admission, () => transport, log);
  const dropped = new DroppedMessages();
  const onLoss = (peer: NodeId): void => member?.onLoss(peer);
  const admission = openAdmission({
    ...given,
    heard,
    place,
    peers: () => transport,
    log,
    voters: () => member?.view.voters ?? [],
    onAdmitted: () => {
      if (transport !== null) dropped.report(transport, onLoss);
      member?.onAdmitted();
    },
    onRefused: (error) => fail(error),
  });
  const peers = await openPeers({
    self: nodeId(identity.memberId),
    clusterId: identity.clusterId,
    listen: options.listenPeerUrls.map(addressOf),
    tls: given.peerTls,
    introduction: admission,
    features: FEATURES,
    limits: { orderWaitMs: options.electionMs / 3 },
    onMessage: (from, message) => {
      if (admission.isAdmitted) member?.receive(from, message);
      else dropped.noteReceived(from);
    },
    onAsk: async (from, question) => {
      // Nearly all questions bring commands, and it takes long to find that they are not one of these.
      const answer = isProposal(question) ? null : (admission.answer(from, question) ?? heard.answer(from, question));
      if (answer !== null) return answer;
      if (member === null) throw new Error("the member is starting");
      return await member.answer(from, question);
    },
    removedBy: (node) => member?.removedBy(node) ?? null,
    onUnknown: hintOnUnknown(admission, identity, log),
    onRemoved: (by, applied) => member?.onToldRemoved(by, applied),
    onLoss,
    onPeerChange: (peer, isConnected) => {
      log.info({ peer, isConnected }, isConnected ? "connected to a peer" : "lost the connection to a peer");
      if (!isConnected) return;
      void heard.exchange(peer);
      if (admission.isAdmitted) dropped.report(peers, onLoss);
      member?.onConnected(peer, admission.isAdmitted);
    },
    log,
  });
  transport = peers;
  let api: Api | null = null;
  /** The URLs for clients, once they are known. */
  let clientUrls: readonly string[] | null = null;
  let renewals: Renewals = new Map();
  const directory = new DirectoryWatch({
    directory: options.dataDir,
    identity,
    record: () => admission.record,
    log,
    place: () => storage.place(),
  });
  let ending: Promise<NodeEnd> | null = null;
  let failure: Error | null = null;
  /** When the node began to wait for its last flush, by `performance.now`. */
  let flushingSince: number | null = null;
  let isUp = false;
  /** The reason if the member failed before the node was complete. */
  let broken: Error | null = null;
  const end = (error: Error | null): Promise<NodeEnd> => {
    for (const renewal of renewals.values()) renewal.stop();
    directory.stop();
    const onFlush = (isFlushing: boolean): void => {
      flushingSince = isFlushing ? performance.now() : null;
    };
    if (ending === null) failure = error;
    ending ??= endNode({ error, member, api, peers, storage, recording, log, onFlush });
    return ending;
  };
  const fail = (error: unknown): void => {
    const reason = error instanceof Error ? error : new Error(String(error));
    if (!isUp) {
      broken ??= reason;
      return;
    }
    void end(reason).then(() => {
      announce(reason);
    });
  };
  void given.corrupted.then(fail);
  const complaints = new RateLimitedLog(log, "a connection from a client was ended");
  try {
    const started = openMember({ ...given, heard, dropped }, peers, admission, () => clientUrls, fail);
    member = started;
    // At once, before this member answers any other.
    demandOwn(options, identity, membersOf(started.store()));
    warnOfMove(options, identity, membersOf(started.store()), log);
    const isUpgrading = (): boolean => !admission.hasMet(membersOf(started.store()).map(({ id }) => id));
    await started.ready;
    warnIfAlone(options, identity, given.admission, membersOf(started.store()), log);
    api = await openApi({
      backend: started,
      listen: options.listenClientUrls.map(addressOf),
      tls: given.clientTls,
      limits: {
        ...options,
        leaseTtlMin: Math.ceil((1.5 * options.electionMs) / 1000),
        isUpgrading,
        commonShares: commonShares(peers),
        spare: given.spare,
      },
      metrics: telemetry.api,
      spans: given.spans,
      onFault: (path, err) => log.warn({ path, err }, "a client's call failed with an internal error"),
      onTurnedAway: (address, reason) => complaints.warn(address, {}, reason),
    });
    clientUrls = withPorts(options.advertiseClientUrls, api.addresses);
    renewals = renewalsOf(given, peers, api, started);
    demandWhole(broken);
    isUp = true;
  } catch (error) {
    await end(error instanceof Error ? error : new Error(String(error)));
    throw error;
  }
  return {
    member,
    peers: () => peers.status(),
    watches: api.watches,
    limitsRatio: () => given.spare.of(1),
    certificateEnds: () => Array.from(renewals, ([use, renewal]) => ({ use, end: renewal.end() })),
    isRestartAtRisk: () => directory.isAtRisk,
    clientAddresses: api.addresses,
    peerAddresses: peers.addresses,
    failed,
    failure: () => failure,
    stop: () => end(null),
    isDiskHung: () =>
      member?.isHung === true || (flushingSince !== null && performance.now() - flushingSince > SLOW_FLUSH_MS),
  };
}

/** @throws `broken` if it is not null */
function demandWhole(broken: Error | null): void {
  if (broken !== null) throw broken;
}
