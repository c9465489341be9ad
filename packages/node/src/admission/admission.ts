/**
 * Decides whether this member's data directory takes part in the cluster, and with which members it may communicate. `rules.ts`
 * has the reasons.
 *
 * Members introduce themselves at the start of each connection. What a member records about a directory is on disk before it
 * answers.
 */

import type { Plain } from "@quorate/core";
import { isSameSet } from "../same-set.ts";
import type { MemberId } from "../store/types.ts";
import { AdmissionError, otherProtocolError, reasonOf } from "./error.ts";
import { isRestored } from "./record.ts";
import type { AdmissionRecord } from "./record.ts";
import { isFounder, isSupported, majorityOf, mayBeginWithout, mismatchOf, mismatchOfDirectory } from "./rules.ts";
import type { Listing } from "./rules.ts";
import {
  introductionOf,
  isOfEarlierVersion,
  NAMED_PROTOCOL,
  questionOf,
  readIntroduction,
  readReception,
} from "./introduction.ts";
import type { Introduction, Mismatch, Reception } from "./introduction.ts";

export type AdmissionOptions = {
  readonly self: MemberId;
  readonly dataDir: string;
  readonly protocol: string;
  readonly record: AdmissionRecord;
  /** Writes a changed record to disk. */
  readonly write: (record: AdmissionRecord) => void;
  /** The other voters at the time when the directory was made. */
  readonly others: readonly MemberId[];
  /** The voters as this member knows them now. */
  readonly voters: () => readonly MemberId[];
  /** Whether other members have told of another directory of this member. */
  readonly hasHeardOfOther?: (member: MemberId, directory: string) => boolean;
  /** Whether the cluster's members never change. */
  readonly isFixed?: boolean;
  /** Whether a new directory only begins a cluster together with all `others`. */
  readonly waitsForAll?: boolean;
  /** Called when the directory begins to take part, but not if it did from the start. */
  readonly onAdmitted: () => void;
  /** Called with the lists that have come so far, while they are not enough. */
  readonly onWaiting: (listings: ReadonlyMap<MemberId, Listing>) => void;
  /** Called instead while this member waits for all, with those that have not answered as founders. */
  readonly onMissing?: (members: readonly MemberId[]) => void;
  /** Called for each connection to a member of an earlier version, which can't admit this one, until others have. */
  readonly onUnable: () => void;
  /** Called if a restored directory continues although this member has another history. */
  readonly onOldMember: (member: MemberId) => void;
  /** Called when this member can pass on the birth mark of a restored history, from its log or from another member. */
  readonly onMarked?: () => void;
  /** Called if this member can't take part with this directory. */
  readonly onRefused: (error: Error) => void;
};

export class Admission {
  readonly #options: AdmissionOptions;
  #record: AdmissionRecord;
  /** The members that have recorded this directory, and whether they were founding at that time. */
  readonly #support = new Map<MemberId, boolean>();
  /** The latest list of each member. */
  readonly #listings = new Map<MemberId, Listing>();
  /** The members whose data don't belong to the same history. */
  readonly #mismatched = new Set<MemberId>();
  /** The protocol that each member has named last. */
  readonly #protocols = new Map<MemberId, string | undefined>();
  /** Whether a member that takes part has answered. Nothing else shows that the cluster has begun. */
  #hasBegun = false;

  constructor(options: AdmissionOptions) {
    this.#options = options;
    this.#record = options.record;
    this.#review();
  }

  /** As it was last written. */
  get record(): AdmissionRecord {
    return this.#record;
  }

  get isAdmitted(): boolean {
    return this.#record.standing === "admitted";
  }

  /** Whether the history still lacks its birth mark, although it began with data and so with a list of members. */
  get isUnmarked(): boolean {
    return this.#record.mark === null && isRestored(this.#record);
  }

  /** Whether all these members have introduced themselves. Earlier versions do not. */
  hasMet(members: readonly MemberId[]): boolean {
    return members.every((id) => id === this.#options.self || this.#record.known[id] !== undefined);
  }

  /** The first question to each member that this one connects to. */
  question(features: readonly string[] = []): Plain {
    return questionOf(this.#introduction(features.includes(NAMED_PROTOCOL)));
  }

  /**
   * The answer to another member's introduction, or null for other questions. A stranger is only told whether it would be
   * refused. It is not recorded, since it could claim to be any member.
   */
  answer(from: MemberId | null, asked: Plain): Plain | null {
    const other = readIntroduction(asked);
    if (other === null) return null;
    const mismatch = from === null || from === other.member ? this.#mismatchOf(other) : "otherDirectory";
    if (mismatch === null && from !== null && this.#otherProtocolOf(other) === null) this.#meet(other);
    const wasFounding = this.#record.known[other.member]?.wasFounding ?? false;
    const reception = {
      own: this.#introduction(other.protocol !== undefined),
      mismatch,
      wasFounding,
    } satisfies Reception;
    const isReplaced =
      mismatch === "otherHistory" && this.isAdmitted && other.standing !== "admitted" && isRestored(other);
    const voters = this.#options.voters();
    return isReplaced && isSameSet(voters, this.#firstVoters) ? { ...reception, voters } : reception;
  }

  /** Handles the answer to this member's introduction. Returns the reason why the two can't communicate, or null. */
  onAnswer(of: MemberId, answer: Plain): string | null {
    const reception = readReception(answer);
    if (reception === null) return "its answer to the introduction is not of this version";
    const { own: other, mismatch: theirs, wasFounding } = reception;
    const mismatch = theirs ?? this.#mismatchOf(other);
    // A lost disk or another history comes first, since the right protocol would not mend it.
    if (mismatch !== null) this.#onMismatch(reception);
    this.#protocols.set(of, other.protocol);
    const protocol = this.#otherProtocolOf(other);
    if (protocol !== null) {
      this.#onOtherProtocol(protocol);
      return `it runs --protocol ${protocol}, and this member ${this.#options.protocol}: all members need the same`;
    }
    if (mismatch !== null) return reasonOf(mismatch, this.isAdmitted && theirs === null ? of : this.#options.self);
    this.#mismatched.delete(of);
    this.#meet(other);
    if (this.isAdmitted) return null;
    this.#support.set(of, wasFounding);
    this.#hasBegun ||= other.standing === "admitted";
    this.#review();
    // The other member takes part, but did not begin together with this one, so there is a history already.
    if (this.#record.standing === "founding" && other.standing === "admitted" && !wasFounding) {
      this.#change({ standing: "joining" });
    }
    return null;
  }

  /** Handles another member's list of members, which may differ from the one with which this directory was made. */
  onListed(by: MemberId, listing: Listing): void {
    if (this.isAdmitted) return;
    const mismatch = mismatchOfDirectory(listing.own !== "started");
    if (mismatch !== null) {
      this.#refuse(mismatch, [by]);
      return;
    }
    this.#listings.set(by, listing);
    this.#review();
    if (this.isAdmitted) return;
    const { others, onMissing, onWaiting } = this.#options;
    if (this.#isHeldBack) onMissing?.(others.filter((id) => this.#support.get(id) !== true));
    else onWaiting(this.#listings);
  }

  /** The same as `onAnswer` if there was an error instead. Only an earlier version may lack an answer. */
  onFailure(reason: string): string | null {
    if (!isOfEarlierVersion(reason)) return reason;
    if (!this.isAdmitted) this.#options.onUnable();
    return null;
  }

  /**
   * The process `origin` has written the members into the log, which is how every history begins. Each process has a unique
   * name, so no other history has the same mark. `isFirst` if there were no members before.
   */
  onFounded(origin: string, isFirst: boolean): void {
    if (this.#record.mark === null && (isFirst || this.isUnmarked)) this.#change({ mark: origin });
  }

  get #firstVoters(): readonly MemberId[] {
    return [this.#options.self, ...this.#options.others];
  }

  /** Whether the support of a majority is not enough. Four new directories of five could otherwise admit each other. */
  get #isHeldBack(): boolean {
    return this.#options.waitsForAll === true && !this.#hasBegun;
  }

  #introduction(namesProtocol: boolean): Introduction {
    const { self, protocol } = this.#options;
    const introduction = introductionOf(self, this.#record);
    return namesProtocol ? { ...introduction, protocol } : introduction;
  }

  #otherProtocolOf({ protocol }: Introduction): string | null {
    return protocol === undefined || protocol === this.#options.protocol ? null : protocol;
  }

  /** Only a majority ends a new directory, since the member that has started first may be the wrong one. */
  #onOtherProtocol(theirs: string): void {
    const by = this.#options.others.filter((id) => this.#protocols.get(id) === theirs);
    if (this.isAdmitted || by.length < majorityOf(this.#firstVoters.length)) return;
    this.#options.onRefused(otherProtocolError(this.#options, theirs, by));
  }

  /** What others have told only keeps out new directories, and only once there is a history in which promises could be lost. */
  #mismatchOf(other: Introduction): Mismatch | null {
    const isDoubtful = other.standing !== "admitted" && this.#record.standing !== "founding";
    const isSecond = isDoubtful && this.#options.hasHeardOfOther?.(other.member, other.directory) === true;
    return mismatchOf(this.#record, other) ?? mismatchOfDirectory(!isSecond);
  }

  /** Records the other directory, and what it knows about the common history. */
  #meet({ member, directory, standing, source, mark }: Introduction): void {
    const { known, ...own } = this.#record;
    const met = known[member];
    const isHeard = standing === "admitted";
    this.#change({
      source: own.source ?? (isHeard ? source : null),
      mark: own.mark ?? (isHeard ? mark : null),
      known:
        met?.directory === directory
          ? known
          : { ...known, [member]: { directory, wasFounding: own.standing === "founding" } },
    });
  }

  #onMismatch(reception: Reception): void {
    const { own: other } = reception;
    if (other.standing !== "admitted") return;
    if (!this.isAdmitted) return this.#onMismatchAsNew(reception);
    this.#mismatched.add(other.member);
    // A member that already takes part continues while it may be the others that are wrong.
    // Removed members may have begun a history of their own, so only voters count.
    const voters = this.#options.voters();
    const against = voters.filter((id) => this.#mismatched.has(id));
    if (against.length >= majorityOf(voters.length)) this.#refuse("otherHistory", against);
  }

  #onMismatchAsNew(reception: Reception): void {
    const { own: other, mismatch } = reception;
    if (mismatch === null) return;
    const isRepeated = this.#mismatched.has(other.member);
    this.#mismatched.add(other.member);
    if (!mayBeginWithout(reception, this.#record, this.#firstVoters, this.#mismatched.size))
      this.#refuse(mismatch, [other.member]);
    else if (!isRepeated) this.#options.onOldMember(other.member);
  }

  #refuse(mismatch: Mismatch, by: readonly MemberId[]): void {
    const { self, dataDir, isFixed, onRefused } = this.#options;
    onRefused(new AdmissionError(mismatch, self, dataDir, by, isFixed));
  }

  #review(): void {
    if (this.isAdmitted) return;
    const { others, waitsForAll = false } = this.#options;
    const founding = others.filter((id) => this.#support.get(id) === true).length;
    const recorded = new Map([...this.#listings].filter(([id]) => this.#support.has(id)));
    const isJoining = !this.#isHeldBack && isSupported(recorded);
    if (!isFounder(this.#record.standing, others.length, founding, waitsForAll) && !isJoining) return;
    this.#change({ standing: "admitted" });
    this.#options.onAdmitted();
  }

  #change(change: Partial<AdmissionRecord>): void {
    const next = { ...this.#record, ...change };
    const fields = ["standing", "source", "mark", "known"] as const;
    if (fields.every((field) => next[field] === this.#record[field])) return;
    this.#options.write(next);
    const before = this.#record;
    this.#record = next;
    if (isRestored(next) && canTellMark(next) && !canTellMark(before)) this.#options.onMarked?.();
  }
}

/** Others only take the mark from a member that takes part. */
function canTellMark({ standing, mark }: AdmissionRecord): boolean {
  return standing === "admitted" && mark !== null;
}
