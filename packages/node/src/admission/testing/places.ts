/** Members that consist of their admission alone, and meet when a test says so. */

import { Admission } from "../admission.ts";
import { NAMED_PROTOCOL } from "../introduction.ts";
import { newRecord } from "../record.ts";
import type { AdmissionRecord, Standing } from "../record.ts";
import type { Listing } from "../rules.ts";

export const IDS: readonly string[] = ["m1", "m2", "m3", "m4", "m5"];

export function listingOf(
  own: Listing["own"],
  voters: readonly string[],
  deciding: readonly string[] = voters,
): Listing {
  return { own, voters, deciding };
}

/** A member with a data directory. */
export class Place {
  readonly id: string;
  record: AdmissionRecord;
  errors: unknown[] = [];
  /** How often the user was told that others have to be upgraded. */
  waits = 0;
  /** The directories of which others have told. */
  heard: { readonly [member: string]: string } = {};
  /** The members of another history of which the user was warned. */
  oldMembers: string[] = [];
  /** The voters that were added since the directory was made. */
  added: readonly string[] = [];
  /** Counts from the next `restart` on. */
  waitsForAll = false;
  /** Counts from the next `restart` on. */
  protocol = "raft";
  admission: Admission;
  readonly #others: readonly string[];

  constructor(id: string, size: number, standing: Standing = "founding", source: string | null = "") {
    this.id = id;
    this.#others = IDS.slice(0, size).filter((other) => other !== id);
    this.record = newRecord(standing, source);
    this.admission = this.restart();
  }

  restart(): Admission {
    return (this.admission = new Admission({
      self: this.id,
      dataDir: `${this.id}.quorate`,
      protocol: this.protocol,
      record: this.record,
      write: (record) => {
        this.record = record;
      },
      others: this.#others,
      waitsForAll: this.waitsForAll,
      voters: () => [this.id, ...this.#others, ...this.added],
      hasHeardOfOther: (member, directory) => (this.heard[member] ?? directory) !== directory,
      onAdmitted: () => undefined,
      onWaiting: () => undefined,
      onUnable: () => {
        this.waits += 1;
      },
      onOldMember: (member) => this.oldMembers.push(member),
      onRefused: (error) => this.errors.push(error),
    }));
  }

  get isAdmitted(): boolean {
    return this.admission.isAdmitted;
  }

  /** Connects to another member. Returns the reason why they can't communicate, or null. */
  meet(other: Place, listing: Listing = listingOf("new", this.#others)): string | null {
    const answer = other.admission.answer(this.id, this.admission.question([NAMED_PROTOCOL]));
    if (answer === null) throw new Error("An introduction was not answered.");
    const reason = this.admission.onAnswer(other.id, answer);
    if (reason === null) this.admission.onListed(other.id, listing);
    return reason;
  }
}

export function placesOf(size: number): readonly Place[] {
  return IDS.slice(0, size).map((id) => new Place(id, size));
}

/** Connects every member to every other until nothing changes any more. */
export function meetAll(...places: readonly Place[]): void {
  for (let round = 0; round < 2; round++) {
    for (const one of places) for (const other of places) if (one !== other) one.meet(other);
  }
}

export function admitted(...places: readonly Place[]): readonly boolean[] {
  return places.map(({ isAdmitted }) => isAdmitted);
}
