/**
 * Passes on which directory belongs to which member, so that this is still known when all who met a directory have been replaced.
 *
 * Two members exchange what they know when they connect, and again when one of them has learnt more. A new member does so before
 * it counts another's support, so it hears from at least one member of each majority that has recorded a directory.
 */

import { join } from "node:path";
import type { Plain } from "@quorate/core";
import { errorText } from "@quorate/core/words";
import * as z from "zod";
import { HEARD_FILE } from "../storage/file-names.ts";
import type { MemberId } from "../store/types.ts";
import { isOfEarlierVersion } from "./introduction.ts";
import { readJson } from "./record.ts";
import type { AdmissionRecord } from "./record.ts";

/** The ids of all directories that were seen under each member's id. */
export type Directories = { readonly [member: MemberId]: readonly string[] };

const directories: z.ZodType<Directories> = z.record(z.string(), z.array(z.string()));
const question = z.strictObject({ type: z.literal("directories"), directories });

/** @throws IdentityError if the file can't be used */
export function readHeard(dataDir: string): Directories {
  return readJson(join(dataDir, HEARD_FILE), directories) ?? {};
}

export type HeardOptions = {
  readonly record: AdmissionRecord;
  readonly heard: Directories;
  /** Writes to disk what others have told. */
  readonly write: (heard: Directories) => void;
  readonly ask: (to: MemberId, question: Plain) => Promise<Plain>;
  readonly connected: () => readonly MemberId[];
  readonly onFailure: (peer: MemberId, reason: string) => void;
};

export class HeardDirectories {
  readonly #options: HeardOptions;
  #known: AdmissionRecord["known"];
  #heard: Directories;

  constructor(options: HeardOptions) {
    this.#options = options;
    this.#known = options.record.known;
    this.#heard = options.heard;
  }

  /** Whether others have seen another directory of this member. */
  hasOther(member: MemberId, directory: string): boolean {
    return this.#heard[member]?.some((other) => other !== directory) ?? false;
  }

  /** Called when this member's own record has changed. */
  onRecord({ known }: AdmissionRecord): void {
    if (known === this.#known) return;
    this.#known = known;
    this.#spread();
  }

  /** The answer to another member's part of an exchange, or null for other questions and for strangers. */
  answer(from: MemberId | null, asked: Plain): Plain | null {
    const read = question.safeParse(asked);
    if (from === null || !read.success) return null;
    this.#hear(read.data.directories);
    return this.#all();
  }

  /** Resolves to whether all that `peer` knows is on this member's disk now. Never rejects. */
  async exchange(peer: MemberId): Promise<boolean> {
    try {
      this.#hear(directories.parse(await this.#options.ask(peer, { type: "directories", directories: this.#all() })));
      return true;
    } catch (error) {
      const reason = errorText(error);
      if (isOfEarlierVersion(reason)) return true;
      this.#options.onFailure(peer, reason);
      return false;
    }
  }

  #all(): Directories {
    const met = Object.entries(this.#known).map(([member, { directory }]) => [member, [directory]] as const);
    return joined(this.#heard, Object.fromEntries(met));
  }

  #hear(told: Directories): void {
    const all = this.#all();
    const news = Object.entries(told).filter(([member, ids]) => ids.some((id) => all[member]?.includes(id) !== true));
    if (news.length === 0) return;
    const heard = joined(this.#heard, Object.fromEntries(news));
    this.#options.write(heard);
    this.#heard = heard;
    this.#spread();
  }

  #spread(): void {
    for (const peer of this.#options.connected()) void this.exchange(peer);
  }
}

function joined(one: Directories, other: Directories): Directories {
  const both = Object.entries(other).map(
    ([member, ids]) => [member, [...new Set([...(one[member] ?? []), ...ids])]] as const,
  );
  return { ...one, ...Object.fromEntries(both) };
}
