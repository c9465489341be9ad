/** Loaded before each test file of the repository. */

import "../../use-source-hooks.mjs";
import { installShrinkLimit } from "./shrink-limit.ts";

installShrinkLimit();
