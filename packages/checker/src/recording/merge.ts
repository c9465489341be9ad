/**
 * Merges the recordings of all nodes into one run: each node's records stay in order, and a message arrives only after it has left.
 * A message that is missing in an incomplete recording has left in a gap of it, so it arrives only after the sender has reached one.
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
  /** The nodes that also had a life without a recording, at an unknown time. */
  readonly #withLostLife: ReadonlySet<NodeId>;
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
    this.#withLostLife = new Set(files.filter(({ hasLostLife }) => hasLostLife).map(({ node }) => node));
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
    if (this.#excused !== run && !this.#isMissing(run)) return true;
    const gap = this.#gapOf(from);
    if (gap === null && this.#torn.has(from)) return true;
    if (gap === null) throw notSent(run, false);
    this.#excused = null;
    this.notes[gap] += 1;
    return false;
  }

  /** Whether the message that a node waits for is known to be nowhere in its sender's recording. */
  #isMissing({ node, receives }: NodeRun): boolean {
    if (this.#everSent === null || receives === null) return false;
    return !this.#has(this.#everSent, receives.from, node, this.#digester.digest(receives.message));
  }

  /** The note for a message that the node may have sent by now without a record; null if it has reached no gap in its recording. */
  #gapOf(node: NodeId): "sentBefore" | "sentAfterTear" | null {
    const run = this.#byName.get(node);
    if (run === undefined) return null;
    if (run.notes.isPartial) return "sentBefore";
    const hasReached = run.notes.torn > 0 || run.isDone || this.#withLostLife.has(node);
    return this.#torn.has(node) && hasReached ? "sentAfterTear" : null;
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
    // The message is in its sender's recording, but only later. An equal one may have left in a gap before.
    this.#excused = waiting.find(({ receives }) => receives !== null && this.#gapOf(receives.from) !== null) ?? null;
    if (this.#excused !== null) return;
    const early = this.#circleFrom(first).find((run) => this.#isMissing(run));
    if (early !== undefined) throw notSent(early, true);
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

  /** The nodes that wait for each other, and so keep `first` waiting. Those that merely wait for them are not at fault. */
  #circleFrom(first: NodeRun): readonly NodeRun[] {
    const chain: NodeRun[] = [];
    let run = first;
    while (!chain.includes(run)) {
      chain.push(run);
      run = this.#byName.get(run.receives?.from ?? run.node) ?? run;
    }
    return chain.slice(chain.indexOf(run));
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

/** The error for a node's next record. @param isTornLater whether the sender's recording has a gap, which comes too late */
function notSent({ place, receives }: NodeRun, isTornLater: boolean): Deviation {
  const from = receives?.from ?? "";
  const tear = isTornLater
    ? `; the recording of ${from} ends early, but only after events that depend on this one`
    : "";
  return new Deviation(
    "network",
    "notSent",
    place,
    `it received ${typeOf(receives?.message)} from ${from}, which never sent it, unless ${from} also ran without --record or one of its files is missing${tear}`,
  );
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
