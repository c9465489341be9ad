/**
 * Makes members act as if their data were far larger than their memory. Their limits are so low that a few megabytes reach them: pages
 * leave memory at once, commands wait for the disk, the log is cut after a few writes, and messages wait for a member that is behind.
 */

import type { Edit } from "./edit.ts";

export type Memory = "usual" | "little";

export const MEMORIES: readonly Memory[] = ["usual", "little"];

const KIB = 1024;

export const LITTLE_MEMORY: readonly Edit[] = [
  { file: "memory.ts", find: "logBytes: Math.min(256 * MEBIBYTE, free / 8),", replace: `logBytes: ${512 * KIB},` },
  { file: "memory.ts", find: "cacheBytes: Math.min(128 * MEBIBYTE, free / 8),", replace: `cacheBytes: ${256 * KIB},` },
  {
    file: "memory.ts",
    find: "changedBytes: Math.min(128 * MEBIBYTE, free / 16),",
    replace: `changedBytes: ${256 * KIB},`,
  },
  // Only the room for whole answers: the same share also limits what a transaction may read.
  { file: "api/member.ts", find: "memoryShares().answerBytes", replace: `${256 * KIB}` },
  // Pages leave the disk when garbage is collected.
  { file: "memory.ts", find: "const RELEASED_SHARE = 1 / 8;", replace: "const RELEASED_SHARE = 0;" },
  // So that a crash can come in the middle of a save.
  {
    file: "storage/page-store.ts",
    find: "const PORTION_BYTES = 1024 * 1024;",
    replace: `const PORTION_BYTES = ${128 * KIB};`,
  },
];
