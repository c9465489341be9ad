/** Loaded before each test file of the repository. */

import { basename } from "node:path";
import { setUpForSearches } from "@quorate/checker/src/workers/v8-settings.ts";
import * as fc from "fast-check";
import { beforeEach, expect } from "vitest";
import { seedsOf } from "./seeds.ts";
import { installShrinkLimit } from "./shrink-limit.ts";

installShrinkLimit();
setUpForSearches();

// A file may take samples while it loads.
let nextSeed = seedsOf(basename(expect.getState().testPath ?? ""));
beforeEach(({ task }) => {
  nextSeed = seedsOf(task.fullName);
});
fc.configureGlobal({
  get seed(): number {
    return nextSeed();
  },
});
