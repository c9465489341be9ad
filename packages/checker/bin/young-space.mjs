// V8's space for young objects has 1 MiB at first, so a command's start would collect garbage many times. A flag that stays set would make
// Node compile its own modules again. So this file makes V8 enlarge the space at once, which it does when 1 MiB of young objects have
// survived. A member starts in the same way, in `packages/node/bin/new-space.cjs`; neither package can import the other.
import { createRequire } from "node:module";

const { setFlagsFromString } = createRequire(import.meta.url)("node:v8");

/** The V8 of Node 20. Later ones have other sizes and rules. */
const BEGINS_SMALL = process.versions.v8.startsWith("11.3.");

/** Two of these lists don't fit into 1 MiB, so each further one causes a collection. V8 does not copy such long lists. */
const LISTS = { count: 4, length: 70_000 };

/** Lets the space grow to the 16 MiB that a search soon needs, unless the user has set the size of any space. */
export function enlargeYoungSpace() {
  const words = [process.env.NODE_OPTIONS ?? "", ...process.execArgv];
  if (!BEGINS_SMALL || words.some((word) => /[-_](space|heap)[-_]/.test(word))) return;
  setFlagsFromString("--semi-space-growth-factor=16");
  const survivors = [];
  while (survivors.length < LISTS.count) survivors.push(Array(LISTS.length));
  setFlagsFromString("--semi-space-growth-factor=2");
}
