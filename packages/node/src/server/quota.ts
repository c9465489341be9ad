/** Refuses writes that would bring the data to their maximum size, or when this process is running out of memory. */

import { memoryShares } from "../memory.ts";
import type { MemoryShares } from "../memory.ts";
import type { MemberEvents, PassingShortage, Shortage } from "./member-options.ts";
import { IndexGauge } from "./index-gauge.ts";
import { LEASE_BYTES } from "./lessor.ts";
import { PendingBytes } from "./pending-bytes.ts";
import { alarmsOf, isCompacting, sizeInUseOf, sizeOf } from "../store/index.ts";
import type { StoreState } from "../store/state.ts";
import type { ClientCommand, MemberId, PutOp, StoreCommand, StoreOp, StoreResult } from "../store/types.ts";

/** Whether a command can make the store larger. Such commands are refused when there is no more space. */
function takesSpace(command: ClientCommand): boolean {
  if (command.type === "sessionRequest") return takesSpace(command.command);
  if (command.type === "txn") return [...command.success, ...command.failure].some(writes);
  return command.type === "put" || command.type === "leaseGrant";
}

function writes(op: StoreOp): boolean {
  if (op.type === "txn") return [...op.success, ...op.failure].some(writes);
  return op.type === "put";
}

/** The sum of `bytesOf` for a command's puts; in a transaction, for those of the larger branch. */
function bytesIn(command: ClientCommand | StoreOp, bytesOf: (put: PutOp) => number): number {
  if (command.type === "put") return bytesOf(command);
  if (command.type === "sessionRequest") return bytesIn(command.command, bytesOf);
  if (command.type !== "txn") return 0;
  const sum = (ops: readonly StoreOp[]): number => ops.reduce((all, op) => all + bytesIn(op, bytesOf), 0);
  return Math.max(sum(command.success), sum(command.failure));
}

/** Shorter keys add little to the index. */
const LONG_KEY_BYTES = 1024;

const ofLongKey = ({ key }: PutOp): number => (key.length < LONG_KEY_BYTES ? 0 : key.length);
const ofData = ({ key, value }: PutOp): number => key.length + value.length;

/** Keys that are on their way into the store may have this share of the index's limit, since no measurement has them yet. */
const PENDING_SHARE = 1 / 4;

/** A shortage of memory that ends sooner is only a peak, and needs no operator. */
const LASTING_MS = 30_000;

/** The shares of their limits that the index and the leases take. */
export type LimitUse = { readonly index: number; readonly leases: number };

export type SpaceAlarmOptions = {
  readonly quotaBytes: number;
  /** The present limits for the index of the keys and for leases, by default shares of this process's memory. */
  readonly commonShares?: () => Pick<MemoryShares, "indexBytes" | "leaseBytes">;
  readonly memoryFullMs: () => number;
  readonly memberId: MemberId;
  readonly store: () => StoreState;
  readonly propose: (command: StoreCommand) => Promise<StoreResult>;
  readonly events: Pick<MemberEvents, "onSpaceAlarm" | "onWriteRefused">;
};

/**
 * The alarm that a member raises when it refuses a write because of missing space, so that all others do the same. An operator
 * has to clear it.
 */
export class SpaceAlarm {
  readonly #options: SpaceAlarmOptions;
  /** The alarm in progress. All writes refused in the meantime wait for it. */
  #raising: Promise<StoreResult> | null = null;
  readonly #ownShares = memoryShares();
  readonly #index = new IndexGauge();
  readonly #pendingKeys = new PendingBytes(Infinity);

  constructor(options: SpaceAlarmOptions) {
    this.#options = options;
  }

  get #shares(): Pick<MemoryShares, "indexBytes" | "leaseBytes"> {
    return this.#options.commonShares?.() ?? this.#ownShares;
  }

  get limitUse(): LimitUse {
    const [store, { indexBytes }] = [this.#options.store(), this.#shares];
    return { index: this.#index.bytesIn(store, indexBytes) / indexBytes, leases: this.#leaseUse };
  }

  get #leaseUse(): number {
    return (this.#options.store().leases.count * LEASE_BYTES) / this.#shares.leaseBytes;
  }

  /** Whether the size of the store would raise the alarm. A member has to catch up first, since it may have missed a compaction. */
  wouldRaise(command: ClientCommand): boolean {
    if (!takesSpace(command) || this.#isRaised()) return false;
    return this.#shortageInStore(command) !== null && !isCompacting(this.#options.store());
  }

  /** The answer to a command that there is no space for, or null. */
  refusalOf(command: ClientCommand): Promise<StoreResult> | null {
    if (!takesSpace(command)) return null;
    const fullMs = this.#options.memoryFullMs();
    const shortage = this.#shortageInStore(command);
    if (shortage !== null) return this.#refuse(shortage);
    if (fullMs >= LASTING_MS) return this.#refuse("memory");
    if (fullMs > 0) return Promise.resolve(this.#refuseForNow("memory"));
    return this.#isLeaseTooMany(command) ? Promise.resolve(this.#refuseForNow("memory", "leases")) : null;
  }

  /** Proposes a command by `propose`. @throws MemberError (by rejection) `tooManyRequests` if too many long keys are on their way */
  whilePending(command: ClientCommand, propose: () => Promise<StoreResult>): Promise<StoreResult> {
    const bytes = bytesIn(command, ofLongKey);
    return bytes === 0 ? propose() : this.#pendingKeys.during(bytes, propose, this.#shares.indexBytes * PENDING_SHARE);
  }

  #shortageInStore(command: ClientCommand): Shortage | null {
    const { quotaBytes, store } = this.#options;
    // Writes on their way don't count: they may store nothing, and only an operator can clear the alarm.
    const sizeMax = quotaBytes - bytesIn(command, ofData);
    // The size in use is never the larger one, and takes a search.
    if (sizeOf(store()) >= sizeMax && sizeInUseOf(store()) >= sizeMax) return "quota";
    return this.#isIndexFull() ? "index" : null;
  }

  /** Only a leader has the memory of leases, so this member's heap may not show it. Leases end by themselves, and need no alarm. */
  #isLeaseTooMany(command: ClientCommand): boolean {
    const { type } = command.type === "sessionRequest" ? command.command : command;
    return type === "leaseGrant" && this.#leaseUse >= 1;
  }

  #isRaised(): boolean {
    const { memberId, store } = this.#options;
    return alarmsOf(store()).some(({ member, alarm }) => member === memberId && alarm === "noSpace");
  }

  /** The heap would not show it in time: a deletion needs room as well, and Node keeps the longest keys outside of the heap. */
  #isIndexFull(): boolean {
    const [store, bytesMax] = [this.#options.store(), this.#shares.indexBytes];
    return this.#index.bytesIn(store, bytesMax) >= bytesMax && this.#index.measure(store) >= bytesMax;
  }

  #refuseForNow(reason: PassingShortage, limit?: "leases"): StoreResult {
    this.#options.events.onWriteRefused?.(reason, limit);
    return { revision: this.#options.store().revision, ok: false, error: "noSpace" };
  }

  /** The answer to a refused write, once the alarm is raised. It is not raised while a compaction may still free space. */
  async #refuse(shortage: Shortage): Promise<StoreResult> {
    const { memberId, store, propose } = this.#options;
    if (this.#isRaised()) return { revision: store().revision, ok: false, error: "noSpace" };
    if (shortage !== "memory" && isCompacting(store())) return this.#refuseForNow("compaction");
    if (this.#raising === null) {
      this.#options.events.onSpaceAlarm?.(shortage);
      this.#raising = propose({ type: "alarmRaise", member: memberId, alarm: "noSpace" }).finally(() => {
        this.#raising = null;
      });
    }
    return { revision: (await this.#raising).revision, ok: false, error: "noSpace" };
  }
}
