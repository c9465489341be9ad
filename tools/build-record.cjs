// The record of a build that `compiled.mjs` has made, and whether that build is still current. CommonJS, for `run-source.cjs`.
"use strict";

const { createHash } = require("node:crypto");
const { readFileSync, renameSync, rmSync, statSync, writeFileSync } = require("node:fs");
const { join } = require("node:path");

const ROOT = join(__dirname, "../");
const CACHE = join(ROOT, "node_modules/.cache/quorate");

/** Files that were changed in this time are read again, whatever their stamps are. */
const SETTLED_MS = 1_000;

/**
 * The compiled modules of the build `name` by their sources, both as URLs. Null if it is not current, or lacks one of these sources.
 *
 * @param {string} name
 * @param {readonly string[]} sources
 * @returns {Readonly<Record<string, string>> | null}
 */
function currentModules(name, sources) {
  const folder = join(CACHE, name);
  const record = readRecord(folder);
  if (record === null || !isCurrent(folder, record)) return null;
  return sources.every((source) => source in record.modules) ? record.modules : null;
}

function readRecord(folder) {
  try {
    return JSON.parse(readFileSync(join(folder, "build.json"), "utf8"));
  } catch {
    return null;
  }
}

function isCurrent(folder, record) {
  const { root, files, hash, stamp, sizes } = record;
  // Other versions of this file may have other records.
  if (root !== ROOT || !Array.isArray(files) || sizes === undefined || !isWhole(sizes)) return false;
  // Reading hundreds of files takes longer than the rest of a short command.
  const found = stampOf(files);
  if (found !== null && found === stamp) return true;
  if (hash !== hashOf(files)) return false;
  // A file that changes while it is read has another stamp the next time.
  if (found !== null) writeRecord(folder, { ...record, stamp: found });
  return true;
}

/** Files of a build may be missing, or empty if the machine lost its power just after they were written. */
function isWhole(sizes) {
  return Object.entries(sizes).every(
    ([file, bytes]) => statSync(join(ROOT, file), { throwIfNoEntry: false })?.size === bytes,
  );
}

/** Changes whenever a file does. Null if one was changed just now, since it could change again within the clock's precision. */
function stampOf(files) {
  const settled = Date.now() - SETTLED_MS;
  // Turning so many numbers into text would take longer than getting them.
  const numbers = [];
  for (const file of files) {
    const { ino, size, mtimeMs, ctimeMs } = statSync(ROOT + file, { throwIfNoEntry: false }) ?? {};
    if (ctimeMs > settled || mtimeMs > settled) return null;
    numbers.push(ino, size, mtimeMs, ctimeMs);
  }
  return createHash("sha256").update(new Float64Array(numbers)).digest("hex");
}

/** Other processes see the old record or the new one, never a part of it. */
function writeRecord(folder, record) {
  const file = join(folder, `stamp-${process.pid}.json`);
  try {
    writeFileSync(file, JSON.stringify(record));
    renameSync(file, join(folder, "build.json"));
  } catch {
    // The folder may belong to another user. The next command then reads the files again.
    rmSync(file, { force: true });
  }
}

/** @param texts the content of files that have been read already */
function hashOf(files, texts = new Map()) {
  const hash = createHash("sha256");
  for (const file of files) hash.update(`\0${file}\0`).update(texts.get(file) ?? textOf(file));
  return hash.digest("hex");
}

function textOf(file) {
  try {
    return readFileSync(join(ROOT, file));
  } catch {
    return "";
  }
}

/** The file in TypeScript that one in JavaScript would be compiled from. Any other file is its own source. */
function sourceOf(file) {
  return file.replace(/(?<=\.[cm]?)js(?=x?$)/, "ts");
}

module.exports = { CACHE, currentModules, hashOf, readRecord, ROOT, sourceOf };
