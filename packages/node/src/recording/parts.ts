/** The files of a recording: FILE, FILE.1, FILE.2 and so on, in the order of time. None is ever renamed or removed. */

import { closeSync, openSync, readdirSync, readSync, statSync } from "node:fs";
import { basename, dirname } from "node:path";
import { RECORDING_FORMAT } from "@quorate/core/recording";
import * as z from "zod";

/** A header is one line, and must fit into this size including the protocol's configuration. */
const HEADER_BYTES = 1024 * 1024;

/** The file can't be used for a recording. */
export class RecordingFileError extends Error {
  constructor(message: string) {
    super(message);
    this.name = "RecordingFileError";
  }
}

const header = z.object({
  type: z.literal("header"),
  format: z.literal(RECORDING_FORMAT),
  node: z.string(),
  cluster: z.string(),
  protocol: z.string(),
  life: z.int().positive(),
});

export type Whose = { readonly node: string; readonly cluster: string; readonly protocol: string };

/** The place at which a recording continues: the number of the next file, and of the next life. */
export type Continuation = { readonly index: number; readonly life: number };

export function partPath(file: string, index: number): string {
  return index === 0 ? file : `${file}.${index}`;
}

/**
 * Checks the existing files of the recording `file`.
 *
 * @throws RecordingFileError if they are not a recording, or belong to another node
 */
export function continuationOf(file: string, whose: Whose): Continuation {
  const indexes = indexesOf(file);
  const index = (indexes[0] ?? -1) + 1;
  for (const at of indexes) {
    const path = partPath(file, at);
    const line = firstLine(path);
    // The node was killed before it had written anything.
    if (line === null) continue;
    return { index, life: lifeOf(path, line, whose) + 1 };
  }
  return { index, life: 1 };
}

function lifeOf(path: string, line: string, whose: Whose): number {
  const found = header.safeParse(jsonOf(line));
  if (!found.success) {
    throw new RecordingFileError(`${path} exists, but is not a recording of this version. Give --record another file.`);
  }
  const { life, ...of } = found.data;
  for (const field of ["node", "cluster", "protocol"] as const) {
    if (of[field] === whose[field]) continue;
    throw new RecordingFileError(
      `${path} is the recording of a node whose ${field} is ${of[field]}, not ${whose[field]}. Give --record another file.`,
    );
  }
  return life;
}

/** The numbers of the existing files, the highest first. */
function indexesOf(file: string): readonly number[] {
  const name = basename(file);
  const indexes = readdirSync(dirname(file)).flatMap((entry) => {
    if (entry === name) return [0];
    const suffix = entry.startsWith(`${name}.`) ? entry.slice(name.length + 1) : "";
    return /^[1-9]\d{0,8}$/.test(suffix) ? [Number(suffix)] : [];
  });
  return indexes.sort((a, b) => b - a);
}

/** The first line of a file, or null if it is incomplete. @throws RecordingFileError for a pipe, whose opening would wait */
function firstLine(path: string): string | null {
  if (statSync(path).isFIFO())
    throw new RecordingFileError(`${path} is a pipe, but a recording is a series of files. Give --record a file.`);
  const descriptor = openSync(path, "r");
  try {
    const bytes = Buffer.alloc(HEADER_BYTES);
    const length = readSync(descriptor, bytes, 0, HEADER_BYTES, 0);
    const end = bytes.subarray(0, length).indexOf("\n");
    if (end !== -1) return bytes.toString("utf8", 0, end);
    return length === HEADER_BYTES ? bytes.toString("utf8") : null;
  } finally {
    closeSync(descriptor);
  }
}

/** The parsed JSON of a line, or undefined if it is invalid. */
function jsonOf(line: string): unknown {
  try {
    return JSON.parse(line);
  } catch {
    return undefined;
  }
}
