/**
 * The way of another member's message to the protocol. It is checked, and may then wait in three places: entries until earlier ones are
 * applied, chunks of a snapshot until earlier ones are on the disk, and a message of a later round until that round has come.
 */

import { InvariantViolation, sizeOf } from "@quorate/core";
import type { NodeId, Plain, Signature, State } from "@quorate/core";
import { UNDER_WAY } from "../protocols/flow.ts";
import type { Runnable } from "../protocols/index.ts";
import { chunksIn } from "../protocols/runnable.ts";
import { bytesOfChunk, receivedChunk } from "../store/index.ts";
import { ArrivingChunks } from "./arriving-chunks.ts";
import { EarlyMessages } from "./early-messages.ts";
import { HeldMessages } from "./held-messages.ts";
import type { Backlog, HeldMessagesOptions } from "./held-messages.ts";

export type InboxOptions<S extends Signature> = {
  readonly runnable: Runnable<S>;
  readonly state: () => State<S>;
  /** The delivered commands, and the size that the unapplied ones may have. */
  readonly commands: Backlog;
  readonly logBytes: () => number;
  readonly storeChunks: (chunks: readonly Plain[]) => Promise<void>;
  readonly onFailure: (error: unknown) => void;
} & Pick<HeldMessagesOptions<S["message"]>, "electionMs" | "clock" | "leader" | "deliver" | "onHeld" | "onDropped">;

/**
 * Enough to keep a disk busy; the write that ends a snapshot has to wait for these. As much may be held back, even with a short log:
 * a sender that keeps its limit would otherwise have to send most chunks several times.
 */
const CHUNK_BYTES_MAX = 2 * UNDER_WAY.chunkBytesInflightMax;

/** Members of earlier versions have 16 chunks of any size under way. */
const HELD_BYTES_MAX = 32 * 1024 * 1024;

export class Inbox<S extends Signature> {
  readonly #runnable: Runnable<S>;
  readonly #entries: HeldMessages<S["message"]>;
  readonly #chunks: HeldMessages<S["message"]>;
  readonly #early: EarlyMessages<S["message"]>;

  constructor({ runnable, state, commands, logBytes, storeChunks, onFailure, deliver, ...others }: InboxOptions<S>) {
    this.#runnable = runnable;
    const common = {
      ...others,
      isInOrder: (message: S["message"]) => runnable.isInOrder(message),
      bytesOf: (message: S["message"]) => this.#bytesOf(message),
    };
    const arriving = new ArrivingChunks({ store: storeChunks, onStored: () => this.#chunks.release(), onFailure });
    this.#entries = new HeldMessages({
      ...common,
      bringsWork: (message) => runnable.hasEntries(message),
      backlog: commands,
      bytesMax: logBytes,
      deliver: (from, message) => this.#chunks.receive(from, message),
    });
    this.#chunks = new HeldMessages({
      ...common,
      bringsWork: (message) => chunksIn(runnable, message).length > 0,
      backlog: arriving,
      bytesMax: () => Math.min(logBytes(), CHUNK_BYTES_MAX),
      heldBytesMax: () => Math.max(Math.min(logBytes(), HELD_BYTES_MAX), CHUNK_BYTES_MAX),
      deliver: (from, message) => {
        for (const chunk of chunksIn(runnable, message)) arriving.add(chunk);
        this.#early.receive(from, message);
      },
    });
    this.#early = new EarlyMessages((message) => runnable.isEarly?.(message, state()) ?? false, deliver);
  }

  /** Returns false if the message is invalid. */
  receive(from: NodeId, message: Plain): boolean {
    const read = this.#read(message);
    if (read !== null) this.#entries.receive(from, read);
    return read !== null;
  }

  /** Call it when the protocol's state has changed, or commands were applied. */
  release(): void {
    this.#early.release();
    this.#chunks.release();
    this.#entries.release();
  }

  /** The leader or the term has changed. */
  onLeaderChange(): void {
    this.#entries.onLeaderChange();
  }

  #read(message: Plain): S["message"] | null {
    const read = this.#runnable.readMessage(message);
    try {
      return read === null ? null : this.#runnable.withChunk(read, receivedChunk);
    } catch (error) {
      // This chunk can't belong to a store.
      if (error instanceof InvariantViolation) return null;
      throw error;
    }
  }

  #bytesOf(message: S["message"]): number {
    const rest = sizeOf(this.#runnable.withChunk(message, () => null));
    return chunksIn(this.#runnable, message).reduce<number>((sum, chunk) => sum + bytesOfChunk(chunk), rest);
  }
}
