/** Loaded before each test file of the repository. */

import { setUpForSearches } from "@quorate/checker/src/workers/v8-settings.ts";
import { installShrinkLimit } from "./shrink-limit.ts";

installShrinkLimit();
setUpForSearches();
