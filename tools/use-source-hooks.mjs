// Loaded before each test file. Node runs it once in each process.
import * as module from "node:module";
import { load } from "./source-hooks.mjs";

// Node 26 warns about hooks in another thread.
if (Number.parseInt(process.versions.node, 10) >= 26) module.registerHooks({ load });
else module.register("./source-hooks.mjs", import.meta.url);
