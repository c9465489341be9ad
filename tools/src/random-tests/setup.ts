/** Loaded before each test file of the repository. */

import { setUpForSearches } from "@quorate/checker/src/workers/v8-settings.ts";
import { installShrinkLimit } from "./shrink-limit.ts";

installShrinkLimit();
// Tests keep all processors busy, as the gate does.
setUpForSearches(Infinity);
