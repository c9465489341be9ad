/** Loaded before each test file of the repository. */

import { installShrinkLimit } from "./shrink-limit.ts";

installShrinkLimit();
