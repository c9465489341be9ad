// Runs a script with the compiled form of its functions, which an earlier run has stored beside it. Otherwise V8 would compile them
// again, which takes a fifth of a member's start. Node itself can only store those of modules.
"use strict";

const { closeSync, fstatSync, openSync, readFileSync, rmSync, statSync } = require("node:fs");
const { rename, writeFile } = require("node:fs/promises");
const { createRequire } = require("node:module");
const { dirname, join } = require("node:path");
const { setTimeout: sleep } = require("node:timers/promises");
const { pathToFileURL } = require("node:url");
const { cachedDataVersionTag, setFlagsFromString } = require("node:v8");
const { Script } = require("node:vm");
const { crc32 } = require("node:zlib");

/** After this time of service, V8 has compiled what members need. */
const WARM_MS = 3_000;

/** The checksums of the code and of its script, whether the code is of a restart, and padding: V8 copies code that is not aligned. */
const HEADER_BYTES = 16;

/** Who may write a file, apart from its owner. */
const OTHER_WRITERS = 0o022;

/**
 * Runs a script, and returns its exports: `serving` and `withUsualFlags`, as in `packages/node/src/cli/main.ts`, and others.
 *
 * @param {string} file
 */
function runStored(file) {
  // V8 can use only what the same version has stored with the same settings on a similar processor.
  const tag = cachedDataVersionTag();
  const stored = `${file}.${tag}.code`;
  const loaded = load(file, stored);
  const { script, found } = loaded;
  const module = { exports: {} };
  const isToBeStored = found?.isOfRestart !== true && isOwn(file);
  const endKeeping = isToBeStored && found === null ? keepFunctions(tag) : () => undefined;
  script.runInThisContext()(createRequire(file), module, module.exports, placeIn(dirname(file)));
  if (isToBeStored) {
    // Whatever fails, the script runs on. The next start then compiles again.
    storeWhenWarm(stored, loaded, tag, endKeeping, module.exports).catch(() => undefined);
  }
  return module.exports;
}

/** The script with its stored code. The buffers of both files are garbage before it runs, so it can use their memory. */
function load(file, stored) {
  const source = readFileSync(file);
  // V8 itself only compares the length of the script.
  const checksum = crc32(source);
  const { code, isOfRestart } = readCode(stored, file, checksum) ?? {};
  const script = new Script(source.latin1Slice(), { filename: file, cachedData: code });
  const found = code === undefined || script.cachedDataRejected ? null : { bytes: code.length, isOfRestart };
  return { script, checksum, found };
}

/**
 * Keeps the compiled form of all functions. Otherwise V8 deletes it if a function has not run for some garbage collections, such as
 * those that only a start needs. Returns a function that ends this.
 */
function keepFunctions(tag) {
  setFlagsFromString("--no-flush-bytecode");
  const isUsersChoice = cachedDataVersionTag() === tag;
  return () => {
    if (!isUsersChoice) setFlagsFromString("--flush-bytecode");
  };
}

/** The `import.meta` of a source, by its path from the script's folder. */
const placeIn = (folder) => (path) => {
  const filename = join(folder, path);
  return { url: pathToFileURL(filename).href, filename, dirname: dirname(filename) };
};

/**
 * The stored code. Undefined if there is none, if it is damaged or of another script, or if a user could have written it who can't
 * write the script.
 */
function readCode(stored, file, checksum) {
  let opened;
  try {
    opened = openSync(stored, "r");
    const { uid, mode } = fstatSync(opened);
    // On Windows the folder decides who can write.
    if (process.getuid !== undefined && (uid !== statSync(file).uid || (mode & OTHER_WRITERS) !== 0)) return undefined;
    const bytes = readFileSync(opened);
    const code = bytes.subarray(HEADER_BYTES);
    const isSound = bytes.readUInt32LE(0) === crc32(code) && bytes.readUInt32LE(4) === checksum;
    return isSound ? { code, isOfRestart: bytes[8] === 1 } : undefined;
  } catch {
    return undefined;
  } finally {
    if (opened !== undefined) closeSync(opened);
  }
}

/** Whether this process stores code for the script. What others store would not be used. */
function isOwn(file) {
  return process.geteuid === undefined || process.geteuid() === statSync(file).uid;
}

/** A start without data does not call the functions that read them, so the first restart stores the code again. */
async function storeWhenWarm(stored, { script, checksum, found }, tag, endKeeping, { serving, withUsualFlags }) {
  const { isRestart } = await serving;
  if (found !== null && !isRestart) return;
  await sleep(WARM_MS, undefined, { ref: false });
  endKeeping();
  const code = withUsualFlags(() => (cachedDataVersionTag() === tag ? script.createCachedData() : null));
  // It is shorter if V8 has deleted functions since the start.
  if (code === null || code.length < (found?.bytes ?? 0)) return;
  const header = Buffer.alloc(HEADER_BYTES);
  header.writeUInt32LE(crc32(code));
  header.writeUInt32LE(checksum, 4);
  header[8] = isRestart ? 1 : 0;
  const temporary = `${stored}.${process.pid}`;
  try {
    await writeFile(temporary, [header, code], { mode: 0o666 & ~OTHER_WRITERS });
    // Other processes see all of it or nothing.
    await rename(temporary, stored);
  } finally {
    // A part of it is left if the disk is full.
    rmSync(temporary, { force: true });
  }
}

module.exports = { runStored };
