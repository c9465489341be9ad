/** Finds and reads recording files, by node and in the order in which they were written. */

import { closeSync, existsSync, fstatSync, openSync, readdirSync, readSync, realpathSync, statSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import type { NodeId } from "@quorate/core";
import type { HeaderRecord, NodeRecord } from "@quorate/core/recording";
import { errorText } from "@quorate/core/words";
import * as z from "zod";
import { explainManifestError } from "../catalog/explain.ts";
import { notARecord, RecordingError } from "./deviation.ts";
import { linesOf } from "./lines.ts";
import { faultsOf, recordingRecord } from "./schema.ts";

export type RecordingFile = { readonly path: string; readonly header: HeaderRecord };

/** A node's files. */
export type NodeFiles = {
  readonly node: NodeId;
  readonly files: readonly RecordingFile[];
  /** Whether the node also had a life without a recording: it was killed before its file had a complete line. */
  readonly hasLostLife: boolean;
};

/** A record with its place. */
export type Located = { readonly record: NodeRecord; readonly path: string; readonly line: number };

/**
 * The files that the words of the command line name; `FILE` also includes `FILE.1`, `FILE.2` and so on.
 *
 * @throws RecordingError if one is missing or is not a recording, if all are empty, or if there are gaps between them
 */
export function nodeFiles(words: readonly string[]): readonly NodeFiles[] {
  const paths = withoutRepeats(words.flatMap(withParts));
  const byNode = new Map<NodeId, RecordingFile[]>();
  const lost = new Set<string>();
  for (const path of paths) {
    const header = headerOf(path);
    if (header === null) {
      lost.add(stemOf(path));
      continue;
    }
    const files = byNode.get(header.node) ?? [];
    files.push({ path, header });
    byNode.set(header.node, files);
  }
  if (byNode.size === 0 && paths.length > 0) {
    throw new RecordingError(`There is nothing to check: there are no records in ${paths.join(", ")}.`);
  }
  const all = [...byNode].map(([node, files]) => {
    const hasLostLife = files.some(({ path }) => lost.has(stemOf(path)));
    return { node, files: files.sort(byTime), hasLostLife };
  });
  for (const { node, files } of all) demandWithoutGaps(node, files);
  demandAlike(all.flatMap(({ files }) => files));
  return all.sort((a, b) => (a.node < b.node ? -1 : 1));
}

/**
 * The records of a file, with the header. Skips an incomplete last line: the node was killed while writing it.
 *
 * @throws RecordingError if a line is damaged, or if joined files hide another node or an early end
 */
export function* recordsOf(path: string): Generator<Located> {
  let node: NodeId | null = null;
  let hasEnded = false;
  for (const { text, number, isWhole } of linesOf(path)) {
    if (!isWhole) return;
    const record = parseRecord(path, number, text);
    if (record.type === "header") {
      // A file's first line gives its node, and its last line shows whether records are missing.
      if (node !== null && (record.node !== node || !hasEnded)) {
        throw new RecordingError(`${path} line ${number} begins another file. Name the files as the nodes wrote them.`);
      }
      node = record.node;
    }
    hasEnded = record.type === "end" && record.reason !== "failed";
    yield { record, path, line: number };
  }
}

/** Longer than the last record of a normal end. */
const TAIL_BYTES = 4096;

/** Whether the file ends with a record that the node stopped normally. */
export function isClosed(path: string): boolean {
  return endOf(path) === "closed";
}

/** A sentence for each file that should have a successor, and has none. A node that is killed between two files leaves the same. */
export function missingParts(nodes: readonly NodeFiles[]): readonly string[] {
  return nodes.flatMap(({ node, files }) =>
    files
      .filter(({ path, header }, at) => files[at + 1]?.header.life !== header.life && endOf(path) === "full")
      .map(
        ({ path }) =>
          `the part after ${path} is missing, so later steps of ${node} are not checked. Copy it beside that file, or unpack it.`,
      ),
  );
}

/** The reason in the file's last record; null if that is not an end. */
function endOf(path: string): string | null {
  const descriptor = openSync(path, "r");
  try {
    const { size } = fstatSync(descriptor);
    const bytes = Buffer.alloc(Math.min(TAIL_BYTES, size));
    readSync(descriptor, bytes, 0, bytes.length, size - bytes.length);
    const lines = bytes.toString().split("\n");
    const last = recordingRecord.safeParse(jsonOf(lines.at(-2) ?? ""));
    return lines.at(-1) === "" && last.success && last.data.type === "end" ? last.data.reason : null;
  } finally {
    closeSync(descriptor);
  }
}

/** The parsed JSON, or undefined if the text is only a part. */
function jsonOf(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}

function withParts(word: string): readonly string[] {
  if (!existsSync(word)) throw new RecordingError(`There is no file ${word}.`);
  if (statSync(word).isDirectory()) {
    throw new RecordingError(`${word} is a folder. Name the recordings in it, as with ${join(word, "*.ndjson")}.`);
  }
  const name = basename(word);
  const parts = entriesBeside(word)
    .filter((entry) => entry.startsWith(`${name}.`) && /^[1-9]\d*$/.test(entry.slice(name.length + 1)))
    .map((entry) => join(dirname(word), entry));
  const own = whyUnreadable(word);
  if (own !== null) throw new RecordingError(`${word} ${own}. Name a file that can be read.`);
  for (const part of parts) {
    const fault = whyUnreadable(part);
    if (fault === null) continue;
    throw new RecordingError(`${part} is named like a part of ${word}, but ${fault}. Restore it, or move it away.`);
  }
  return [word, ...parts];
}

function entriesBeside(file: string): readonly string[] {
  try {
    return readdirSync(dirname(file));
  } catch (error) {
    const why = `The folder of ${file} can't be searched for its parts: ${errorText(error)}`;
    throw new RecordingError(`${why}. Copy the recordings to a folder that can be read.`);
  }
}

/** Null if an entry of a folder can be read as a recording, which takes several passes. */
function whyUnreadable(path: string): string | null {
  try {
    const found = statSync(path, { throwIfNoEntry: false });
    if (found === undefined) return "is a link to a file that does not exist";
    if (found.isDirectory()) return "is a folder";
    if (found.isFIFO()) return "is a pipe, which can be read only once";
    closeSync(openSync(path, "r"));
    return null;
  } catch (error) {
    return `can't be opened: ${errorText(error)}`;
  }
}

/** Each file once, under the first of its names. */
function withoutRepeats(paths: readonly string[]): readonly string[] {
  const names = new Map<string, string>();
  for (const path of paths) {
    const full = fullPath(path);
    if (!names.has(full)) names.set(full, path);
  }
  return [...names.values()];
}

/** The same path for `./x`, `x` and `link/x`. The file's own name stays, since it shows which files belong together. */
function fullPath(path: string): string {
  return join(realpathSync(dirname(path)), basename(path));
}

/** The common name of one node's files: `FILE` for `FILE.1`. */
function stemOf(path: string): string {
  return fullPath(path).replace(/\.[1-9]\d*$/, "");
}

/** Null if the node was killed before the header was complete. */
function headerOf(path: string): HeaderRecord | null {
  for (const { text, number, isWhole } of linesOf(path)) {
    if (!isWhole && mayBeginHeader(text)) return null;
    const record = isWhole ? parseRecord(path, number, text) : null;
    if (record?.type === "header") return record;
    throw new RecordingError(
      `${path} is not a recording: it does not begin with a header. A node writes one with --record.`,
    );
  }
  return null;
}

/** Other programs may write the fields of a header in another order. */
const HEADER_BEGINNINGS: readonly string[] = [
  '{"type":"header"',
  ...["format", "digest", "protocol", "cluster", "node", "config", "life", "part"].map((field) => `{"${field}":`),
];

function mayBeginHeader(text: string): boolean {
  const dense = text.replace(/\s/g, "");
  return HEADER_BEGINNINGS.some((beginning) => beginning.startsWith(dense) || dense.startsWith(beginning));
}

function parseRecord(path: string, line: number, text: string): NodeRecord {
  try {
    return recordingRecord.parse(JSON.parse(text));
  } catch (error) {
    const fault = error instanceof z.ZodError ? new z.ZodError(faultsOf(error.issues)) : error;
    throw notARecord(path, line, explainManifestError(fault));
  }
}

function byTime({ header: a }: RecordingFile, { header: b }: RecordingFile): number {
  return a.life - b.life || a.part - b.part;
}

function demandWithoutGaps(node: NodeId, files: readonly RecordingFile[]): void {
  for (const [at, { path, header }] of files.entries()) {
    const before = files[at - 1];
    if (before === undefined) continue;
    const { life, part } = before.header;
    if (header.life === life && header.part === part + 1) continue;
    if (header.life === life + 1 && header.part === 1) continue;
    const [one, other] = [before.header, header].map((of) => `life ${of.life}, part ${of.part}`);
    throw new RecordingError(
      `Of node ${node}, ${before.path} is ${one}, and ${path} is ${other}: files are missing between them, or one was given twice.`,
    );
  }
}

function demandAlike(files: readonly RecordingFile[]): void {
  for (const field of ["protocol", "cluster"] as const) {
    const [first, ...others] = files;
    const odd = others.find(({ header }) => header[field] !== first?.header[field]);
    if (odd === undefined || first === undefined) continue;
    throw new RecordingError(
      `${first.path} is of ${field} ${first.header[field]}, and ${odd.path} of ${odd.header[field]}: they belong to different runs.`,
    );
  }
}
