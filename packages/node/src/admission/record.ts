/** The file with a data directory's own id, and the ids of other members' directories. */

import { randomBytes } from "node:crypto";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import * as z from "zod";
import { REPLACING_ANY } from "../replacing.ts";
import { IdentityError } from "../server/identity.ts";
import { writeWhole } from "../server/whole-file.ts";
import { RECORD_FILE } from "../storage/file-names.ts";
import type { MemberId } from "../store/types.ts";

/**
 * The state of a data directory:
 *
 * - founding: it is new, and may begin a history together with other new ones
 * - joining: it is new, and there is a history already
 * - admitted: it takes part; only such a member votes and acknowledges
 */
export type Standing = "founding" | "joining" | "admitted";

/** The first directory seen of another member. `wasFounding` if this directory was founding at that time. */
type Known = { readonly directory: string; readonly wasFounding: boolean };

export type AdmissionRecord = {
  readonly version: 1;
  /** A random id, chosen when the directory was created. */
  readonly directory: string;
  readonly standing: Standing;
  /** The hash of the snapshot with which the history began; empty if it began without data. Null while it is unknown. */
  readonly source: string | null;
  /** The history's birth mark: see `Admission.onFounded`. Null while it is unknown. */
  readonly mark: string | null;
  readonly known: { readonly [member: MemberId]: Known };
};

const schema: z.ZodType<AdmissionRecord> = z.strictObject({
  version: z.literal(1),
  directory: z.string().min(1),
  standing: z.enum(["founding", "joining", "admitted"]),
  source: z.string().nullable(),
  mark: z.string().nullable(),
  known: z.record(z.string(), z.strictObject({ directory: z.string(), wasFounding: z.boolean() })),
});

export function newRecord(standing: Standing, source: string | null): AdmissionRecord {
  return { version: 1, directory: randomBytes(16).toString("hex"), standing, source, mark: null, known: {} };
}

/** Whether the history is known to have begun with a snapshot. */
export function isRestored({ source }: Pick<AdmissionRecord, "source">): boolean {
  return source !== null && source !== "";
}

/**
 * The record in `directory`, or null if there is no such file: the directory is new, or comes from an earlier version.
 *
 * @throws IdentityError if the file can't be used
 */
export function readRecord(directory: string): AdmissionRecord | null {
  return readJson(join(directory, RECORD_FILE), schema);
}

/**
 * The content of a file of the admission, or null if the file is missing.
 *
 * @throws IdentityError if it can't be used
 */
export function readJson<T>(path: string, form: z.ZodType<T>): T | null {
  try {
    return form.parse(JSON.parse(readFileSync(path, "utf8")));
  } catch (error) {
    if (error instanceof Error && "code" in error && error.code === "ENOENT") return null;
    const reason = error instanceof z.ZodError ? z.prettifyError(error) : String(error);
    throw new IdentityError(`${path} can't be used (${reason}). To go on, ${REPLACING_ANY}.`);
  }
}

/** @throws StorageError if writing fails */
export function writeRecord(directory: string, record: AdmissionRecord): void {
  writeWhole(join(directory, RECORD_FILE), record);
}
