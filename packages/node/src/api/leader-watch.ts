/**
 * Ends streams when the leader is lost, for clients that ask for that. A new stream is held until there is a leader: otherwise
 * a client that starts together with its member would stop at once and not retry.
 *
 * If the member's first leader does not come in time, the stream ends with another text than "no leader". Clients then open it again,
 * here or at another member. Holding it for ever would keep them at a member that is cut off.
 */

import { PacedWork } from "../paced-work.ts";
import type { Backend } from "../server/backend.ts";
import { MEMBER_FAULTS, NO_LEADER_YET } from "./errors.ts";
import { heldStream } from "./held-stream.ts";
import { requiresLeader } from "./methods.ts";
import type { NamedMethod } from "./methods.ts";
import { statusOf } from "./errors.ts";
import type { ServerStream, StreamHandler } from "./transport/transport.ts";

/** As in etcd, the number of election timeouts to wait, since reopening streams costs more than waiting for a new leader. */
const ELECTIONS = 3;
const RETRY_MS = 50;

/** So many streams end in one turn. */
export const ENDINGS_MAX = 100;

export class LeaderWatch {
  readonly #backend: Backend;
  readonly #graceMs: number;
  readonly #streams = new Set<ServerStream>();
  readonly #stop: () => void;
  /** Whether the member has had a leader, and everything that was committed by then. */
  #isCurrent = false;
  #hasHadLeader: boolean;
  #timer: NodeJS.Timeout | null = null;
  readonly #endings = new PacedWork(ENDINGS_MAX);

  constructor(backend: Backend, electionMs: number) {
    this.#backend = backend;
    this.#graceMs = ELECTIONS * electionMs;
    this.#hasHadLeader = backend.leader !== null;
    this.#stop = backend.onLeaderChange(() => this.#onLeaderChange());
  }

  close(): void {
    this.#stop();
    this.#onLeaderFound();
  }

  /** Wraps a method so that its streams end when the leader is lost, if their clients ask for that. */
  guard([path, method]: NamedMethod): NamedMethod {
    if (method.kind === "unary") return [path, method];
    const open = (stream: ServerStream, context: Parameters<typeof method.open>[1]): StreamHandler => {
      if (!requiresLeader(context)) return method.open(stream, context);
      const begin = (): StreamHandler => method.open(stream, context);
      const handler =
        this.#isCurrent && this.#backend.leader !== null ? this.#opened(stream, begin) : this.#held(stream, begin);
      const closed: StreamHandler["closed"] = (status) => {
        this.#streams.delete(stream);
        handler.closed(status);
      };
      return { ...handler, closed };
    };
    return [path, { kind: "stream", open }];
  }

  #opened(stream: ServerStream, begin: () => StreamHandler): StreamHandler {
    const handler = begin();
    // Not earlier: if `begin` throws, nothing would remove the stream.
    this.#streams.add(stream);
    return handler;
  }

  #held(stream: ServerStream, open: () => StreamHandler): StreamHandler {
    this.#streams.add(stream);
    if (this.#backend.leader === null) this.#onLeaderChange();
    const ready = this.#caughtUp(() => !this.#streams.has(stream));
    return heldStream(ready, open, (error) => stream.finish(statusOf(error)));
  }

  /** Waits until the store is current. Before that it may be old, and a watcher would receive old changes as new ones. */
  async #caughtUp(isOver: () => boolean): Promise<void> {
    while (!isOver()) {
      try {
        if (this.#backend.leader !== null) {
          await this.#backend.linearize();
          this.#isCurrent = true;
          return;
        }
      } catch {
        // The next attempt may find another leader. If there is none for long, the stream ends.
      }
      await new Promise((resolve) => setTimeout(resolve, RETRY_MS).unref());
    }
  }

  #onLeaderChange(): void {
    this.#hasHadLeader ||= this.#backend.leader !== null;
    if (this.#backend.leader !== null) return this.#onLeaderFound();
    this.#timer ??= setTimeout(() => this.#onLeaderLost(), this.#graceMs).unref();
  }

  #onLeaderFound(): void {
    if (this.#timer !== null) clearTimeout(this.#timer);
    this.#timer = null;
  }

  #onLeaderLost(): void {
    this.#timer = null;
    const status = this.#hasHadLeader ? MEMBER_FAULTS.noLeader : NO_LEADER_YET;
    for (const stream of this.#streams) {
      // Until then it stays in the set: a held stream that has left it would be opened.
      this.#endings.doSoon(() => {
        if (this.#streams.delete(stream)) stream.finish(status);
      });
    }
  }
}
