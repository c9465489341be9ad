/**
 * How much of Node's heap a member can use. V8 only tells a limit that includes the space for new objects. On a large
 * machine that is up to 192 MiB, however small the user has made the rest.
 */

import { totalmem } from "node:os";
import { getHeapStatistics } from "node:v8";

const MEBIBYTE = 1024 * 1024;

/** V8 reserves the size of `--max-semi-space-size` so many times. */
const SEMI_SPACES = 3;

/** So much of the space for new objects counts as heap. Node reserves more, which a member does not use. */
const YOUNG_BYTES = 48 * MEBIBYTE;

/** The size of the heap from which a member's limits follow. */
export function usableHeapBytes(): number {
  return Math.min(getHeapStatistics().heap_size_limit, oldSpaceBytes() + YOUNG_BYTES);
}

/** The limit for old objects. Without flags this is V8's whole limit, since the space for new objects is then a small share of it. */
export function oldSpaceBytes(): number {
  const limit = getHeapStatistics().heap_size_limit;
  const percent = flagValue("max-old-space-size-percentage");
  if (percent > 0) return Math.min(limit, Math.floor((machineBytes() * percent) / 100 / MEBIBYTE) * MEBIBYTE);
  const old = flagValue("max-old-space-size");
  if (old > 0) return Math.min(limit, old * MEBIBYTE);
  const semi = flagValue("max-semi-space-size");
  // V8 rounds it up to a power of two.
  const young = semi > 0 ? SEMI_SPACES * 2 ** Math.ceil(Math.log2(semi)) * MEBIBYTE : 0;
  return young < limit ? limit - young : limit;
}

/** The last value of one of Node's flags. As for V8, 0 means that it is not set. */
function flagValue(name: string): number {
  const words = [process.env["NODE_OPTIONS"] ?? "", ...process.execArgv]
    .join(" ")
    .replaceAll("_", "-")
    .replaceAll('"', "");
  const flag = new RegExp(`--${name}[= ]([\\d.]+(?:[eE][-+]?\\d+)?)`, "g");
  return Number([...words.matchAll(flag)].at(-1)?.[1] ?? 0);
}

/** The memory of the machine, or of the container if that has less. */
function machineBytes(): number {
  const constrained = process.constrainedMemory();
  return constrained > 0 ? Math.min(constrained, totalmem()) : totalmem();
}
