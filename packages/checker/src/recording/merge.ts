/**
 * Merges the recordings of all nodes into one run: each node's records stay in order, and a message arrives only after it has left.
 * If there is no such order, the recordings are wrong.
 */

import { hash } from "node:crypto";
import type { NodeId, Plain, Protocol, Signature } from "@quorate/core";
import { digester } from "@quorate/core/recording";
import type { Digester } from "@quorate/core/recording";
import { VisitedSet } from "../engine/visited-set.ts";
import { Hasher } from "../values/hash.ts";
import { Deviation } from "./deviation.ts";
import type { Place } from "./deviation.ts";
import { isClosed, recordsOf } from "./files.ts";
import type { NodeFiles } from "./files.ts";
import { NodeRun } from "./node-run.ts";
import { sendsIn } from "./sends.ts";
import type { RecordedEvent } from "./recording-spec.ts";

/** The number of records of one node before another node's turn, so that one node's records stay together. */
const TURN = 256;

export type MergeNotes = {
  messages: number;
  /** Messages from nodes whose recordings were not given, or contain no life. */
  fromUnknown: number;
  /** Messages that are missing in the sender's recording, which ends before the node stopped. */
  sentAfterTear: number;
  /** Messages sent before the sender's recording begins. */
  sentBefore: number;
};

export class Merge {
  readonly nodes: readonly NodeRun[];
  readonly notes: MergeNotes = { messages: 0, fromUnknown: 0, sentAfterTear: 0, sentBefore: 0 };
  readonly #files: readonly NodeFiles[];
  /** The nodes that have a life in their recordings. */
  readonly #byName: ReadonlyMap<NodeId, NodeRun>;
  readonly #digester: Digester;
  readonly #hasher = new Hasher();
  /** The messages that have left, each by its link and digest. */
  readonly #sent = new VisitedSet();
  /** All messages that leave anywhere in the recordings; computed only if needed. */
  #everSent: VisitedSet | null = null;
  /** The node whose next message may be missing in its sender's recording, since that is incomplete. */
  #excused: NodeRun | null = null;
  readonly #torn: ReadonlySet<NodeId>;
  readonly #isWhole: boolean;
  /** Whether some message came from another node, and whether one of these is in its sender's recording. */
  #hasReceived = false;
  #hasMatched = false;

  constructor(files: readonly NodeFiles[], protocol: Protocol<Signature>) {
    this.#files = files;
    this.#digester = digester(sha256);
    this.nodes = files.map((of) => new NodeRun(of, protocol, this.#digester));
    const living = new Set(files.filter(hasLife).map(({ node }) => node));
    this.#byName = new Map(this.nodes.filter(({ node }) => living.has(node)).map((run) => [run.node, run]));
    this.#torn = new Set(files.filter(isTorn).map(({ node }) => node));
    this.#isWhole = this.#torn.size === 0 && files.every(beginsNew);
  }

  /** Whether the recordings contain every life from its start to its end. */
  get isComplete(): boolean {
    return this.#isWhole && this.notes.fromUnknown === 0;
  }

  /** Whether nodes received messages from each other, and none is in its sender's recording: these may be of different runs. */
  get isUnrelated(): boolean {
    return this.#hasReceived && !this.#hasMatched;
  }

  /**
   * Takes some records, and reports each event.
   *
   * @returns whether anything is left
   * @throws Deviation, RecordingError, EvaluationError
   */
  advance(
    onEvent: (event: RecordedEvent<Signature>, place: Place) => void,
    onSent: (from: NodeId, to: NodeId, message: Plain) => void = () => {},
  ): boolean {
    let hasMoved = false;
    for (const run of this.nodes) {
      for (let taken = 0; taken < TURN && !run.isDone && !this.#waits(run); taken++) {
        this.#take(run, onEvent, onSent);
        hasMoved = true;
      }
    }
    if (this.nodes.every(({ isDone }) => isDone)) {
      for (const run of this.nodes) run.finish();
      return false;
    }
    if (!hasMoved) this.#unblock();
    return true;
  }

  #take(
    run: NodeRun,
    onEvent: (event: RecordedEvent<Signature>, place: Place) => void,
    onSent: (from: NodeId, to: NodeId, message: Plain) => void,
  ): void {
    if (run.receives !== null) this.notes.messages += 1;
    const { place } = run;
    const happened = run.advance();
    if (happened.type === "event") onEvent(happened.event, place);
    if (happened.type !== "sent") return;
    this.#add(this.#sent, run.node, happened.to, this.#digester.digest(happened.message));
    onSent(run.node, happened.to, happened.message);
  }

  /** Whether the node's next record receives a message that has not left yet. */
  #waits(run: NodeRun): boolean {
    const { receives } = run;
    if (receives === null) return false;
    const { from, message } = receives;
    const isFromOther = from !== run.node;
    this.#hasReceived ||= isFromOther;
    if (!this.#byName.has(from)) {
      this.notes.fromUnknown += 1;
      return false;
    }
    const digest = this.#digester.digest(message);
    if (this.#has(this.#sent, from, run.node, digest)) {
      this.#hasMatched ||= isFromOther;
      return false;
    }
    const isExcused = this.#excused === run;
    if (!isExcused && (this.#everSent === null || this.#has(this.#everSent, from, run.node, digest))) return true;
    this.#excused = null;
    this.#excuse(run, from, message);
    return false;
  }

  /** Called when no node can continue. Some of the messages that they wait for are in no recording, or they wait for each other. */
  #unblock(): void {
    if (this.#everSent === null) {
      this.#everSent = this.#allSent();
      return;
    }
    const waiting = this.nodes.filter(({ isDone }) => !isDone);
    const [first] = waiting;
    if (first === undefined) return;
    this.#excused = this.#excusable(waiting);
    if (this.#excused !== null) return;
    const circle = waiting.map(
      (run) => `${run.node} for ${typeOf(run.receives?.message)} from ${run.receives?.from ?? ""}`,
    );
    throw new Deviation(
      "network",
      "causality",
      first.place,
      `these events are not possible in any order: each node waits for a message that is only sent later, ${circle.join(", ")}`,
    );
  }

  /**
   * Chooses among nodes that wait for each other one whose message may be missing in an incomplete recording: an equal message was
   * sent in the gap, and another one later. Prefers nodes whose sender's recording already had its gap.
   */
  #excusable(waiting: readonly NodeRun[]): NodeRun | null {
    const senders = waiting.map((run) => ({ run, sender: this.#byName.get(run.receives?.from ?? run.node) }));
    const afterGap = senders.find(({ sender }) => sender?.notes.isPartial === true || (sender?.notes.torn ?? 0) > 0);
    const beforeGap = senders.find(({ sender }) => sender !== undefined && this.#torn.has(sender.node));
    return (afterGap ?? beforeGap)?.run ?? null;
  }

  /** Accepts a message that is in no recording if its sender's recording is incomplete; otherwise it is an error. */
  #excuse(run: NodeRun, from: NodeId, message: Plain): void {
    if (this.#byName.get(from)?.notes.isPartial === true) this.notes.sentBefore += 1;
    else if (this.#torn.has(from)) this.notes.sentAfterTear += 1;
    else {
      throw new Deviation(
        "network",
        "notSent",
        run.place,
        `it received ${typeOf(message)} from ${from}, which never sent it, unless ${from} also ran without --record or one of its files is missing`,
      );
    }
  }

  /** All messages that leave, from a pass through all recordings. */
  #allSent(): VisitedSet {
    const all = new VisitedSet();
    for (const { node, files } of this.#files) {
      for (const { to, digest } of sendsIn(files)) this.#add(all, node, to, digest);
    }
    return all;
  }

  #add(set: VisitedSet, from: NodeId, to: NodeId, digest: string): void {
    this.#hasher.hash([from, to, digest]);
    set.add(this.#hasher.lo, this.#hasher.hi);
  }

  #has(set: VisitedSet, from: NodeId, to: NodeId, digest: string): boolean {
    this.#hasher.hash([from, to, digest]);
    return set.has(this.#hasher.lo, this.#hasher.hi);
  }
}

/** The hash in recordings: the first 96 bits of SHA-256, in base64url. */
function sha256(content: string | Uint8Array): string {
  return hash("sha256", content, "base64url").slice(0, 16);
}

/** Whether some life's recording ends before the node stopped, or is missing. */
function isTorn({ files, hasLostLife }: NodeFiles): boolean {
  if (hasLostLife) return true;
  return files.some(({ path, header }, at) => {
    const next = files[at + 1]?.header;
    return next?.life !== header.life && !isClosed(path);
  });
}

/** Whether the recordings contain anything that the node did. */
function hasLife({ files }: NodeFiles): boolean {
  for (const { path } of files) {
    for (const { record } of recordsOf(path)) if (record.type !== "header" && record.type !== "end") return true;
  }
  return false;
}

/** Whether the recordings begin with the node's first life, on an empty disk. */
function beginsNew({ files: [first] }: NodeFiles): boolean {
  if (first === undefined || first.header.life > 1 || first.header.part > 1) return false;
  for (const { record } of recordsOf(first.path)) {
    if (record.type !== "header") return record.type === "start" && record.durable === null;
  }
  return true;
}

function typeOf(message: Plain | undefined): string {
  if (typeof message !== "object" || message === null || !Object.hasOwn(message, "type")) return "a message";
  const { type } = message as { readonly type?: Plain };
  return typeof type === "string" ? type : "a message";
}
