#!/usr/bin/env node
// The former name of `quorate.cjs`, which services and scripts may have in their command lines.
import { createRequire } from "node:module";

await createRequire(import.meta.url)("./quorate.cjs").ended;
