/**
 * Notices that the protocol has had commands for longer than their clients wait. A client that times out makes room for the next request,
 * but its command stays in memory until it is applied. So without a refusal the log would grow for as long as clients try.
 */

import { sizeOf } from "@quorate/core";
import type { Signature, State } from "@quorate/core";
import type { Runnable, Unlogged, Waiting } from "../protocols/index.ts";
import type { ClientCommand } from "../store/types.ts";

/** With fewer overdue bytes new commands wait as usual, such as those after one long command. */
export const OVERDUE_BYTES: number = 2 * 1024 * 1024;

/** Commands are overdue after this share of the timeout, just before their clients send the next ones. */
export const OVERDUE_SHARE = 0.8;

/** How often the commands are looked at during one timeout. */
const LOOKS = 64;

/** The commands are read in portions, since there may be millions. */
const PORTION = 1_024;

export class Overload<S extends Signature> {
  readonly #runnable: Runnable<S>;
  readonly #config: S["config"];
  readonly #timeoutMs: number;
  readonly #logged = new Past();
  readonly #unlogged = new Past();
  readonly #applied = new Past();
  #done = 0;
  #lookedAt = -Infinity;
  /** When too much was last overdue, or a command was last refused. The overload ends one timeout later, or when nothing waits. */
  #noticedAt = -Infinity;
  /** The number of commands that are accepted until the next look. */
  #room = Infinity;

  constructor(runnable: Runnable<S>, config: S["config"], timeoutMs: number) {
    this.#runnable = runnable;
    this.#config = config;
    this.#timeoutMs = timeoutMs;
  }

  /** Whether so many new commands are accepted. If so, they count as waiting. */
  admits(count: number): boolean {
    if (this.#room <= 0) {
      this.#noticedAt = this.#lookedAt;
      return false;
    }
    this.#room -= count;
    return true;
  }

  /** Call it in each turn. Up to the index `done`, no entry waits to be applied. */
  look(now: number, state: State<S>, done: number, lastIndex: number): void {
    const timeoutMs = this.#timeoutMs;
    this.#done = Math.max(this.#done, done);
    if (now - this.#lookedAt < timeoutMs / LOOKS) return;
    this.#lookedAt = now;
    const between: Waiting["between"] = (after, through) => this.#runnable.deliveries(state.durable, after, through);
    const logged = { done: this.#done, last: lastIndex, between };
    const unlogged = this.#runnable.unlogged?.(this.#config, state) ?? NOTHING;
    const overdueMs = timeoutMs * OVERDUE_SHARE;
    const bytes =
      sizeThrough(logged, this.#logged.before(overdueMs, now, logged.last)) +
      sizeThrough(unlogged, this.#unlogged.before(overdueMs, now, unlogged.last));
    // So many commands can wait without becoming overdue. With fewer, a load that did no harm before would be refused for good.
    const waitingMax = logged.done - this.#applied.before(overdueMs, now, logged.done);
    const waiting = logged.last - logged.done + unlogged.last - unlogged.done + unlogged.ofOthers;
    if (waiting <= 0) this.#noticedAt = -Infinity;
    if (bytes >= OVERDUE_BYTES) [this.#noticedAt, this.#room] = [now, 0];
    else this.#room = now - this.#noticedAt < timeoutMs ? waitingMax - waiting : Infinity;
  }
}

const NOTHING: Unlogged = { done: 0, last: 0, ofOthers: 0, between: () => [] };

/** The size of the waiting values up to a number. The count ends soon after `OVERDUE_BYTES`. */
function sizeThrough({ done, between }: Waiting, through: number): number {
  let bytes = 0;
  for (let after = done; after < through && bytes < OVERDUE_BYTES; after += PORTION) {
    bytes += sizeOf(between(after, Math.min(through, after + PORTION)));
  }
  return bytes;
}

/** The recent values of a number that grows, such as the last index of the log. */
class Past {
  /** The oldest first. */
  #marks: { readonly at: number; readonly value: number }[] = [];

  /** Notes the present value, and returns the one of `ms` ago, or 0 if the first was noted later. */
  before(ms: number, now: number, value: number): number {
    const then = this.#marks.findLastIndex(({ at }) => now - at >= ms);
    // Another leader may have removed the end of the log. Its entries there are new.
    this.#marks = this.#marks.slice(Math.max(0, then)).map((mark) => (mark.value > value ? { ...mark, value } : mark));
    this.#marks.push({ at: now, value });
    return then === -1 ? 0 : (this.#marks[0]?.value ?? 0);
  }
}

/** Whether a command keeps the cluster in order. These are small, and an overloaded member still accepts them. */
export function isUpkeep(command: ClientCommand): boolean {
  switch (command.type) {
    case "sessionRequest":
      return isUpkeep(command.command);
    case "put":
    case "deleteRange":
    case "txn":
    case "leaseGrant":
    case "sessionOpen":
      return false;
    case "compact":
    case "lessor":
    case "leaseExpire":
    case "leaseRevoke":
    case "membersInit":
    case "memberAdd":
    case "memberRemove":
    case "memberUpdate":
    case "memberPromote":
    case "memberPublish":
    case "alarmRaise":
    case "alarmClear":
      return true;
  }
}
