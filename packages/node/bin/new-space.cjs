// Spares a member's start a full garbage collection, which takes a tenth of its processor time and frees little.
//
// Each time V8 collects new objects, it lowers the heap size at which its first full collection begins. The space for new objects
// has only 1 MiB at first, so this happens often, and LMDB's buffer of 16 MiB then exceeds that size. A flag on Node's command line could
// set a larger space, but Node could then not use the compiled form of its own modules. So this file makes V8 enlarge the space,
// which it does once 1 MiB of new objects have survived.
"use strict";

const { setFlagsFromString } = require("node:v8");

/** The V8 of Node 20. Later ones have other sizes and rules. */
const BEGINS_SMALL = process.versions.v8.startsWith("11.3.");

/** Two of these lists don't fit into 1 MiB, so each further one causes a collection. V8 does not copy such long lists. */
const LISTS = { count: 4, length: 70_000 };

/** Lets the space for new objects grow from 1 to 4 MiB, unless the user has set its size. */
function enlargeNewSpace() {
  const words = [process.env.NODE_OPTIONS ?? "", ...process.execArgv];
  if (!BEGINS_SMALL || words.some((word) => /semi[-_]space/.test(word))) return;
  setFlagsFromString("--semi-space-growth-factor=4");
  const survivors = [];
  while (survivors.length < LISTS.count) survivors.push(Array(LISTS.length));
  setFlagsFromString("--semi-space-growth-factor=2");
}

module.exports = { enlargeNewSpace };
