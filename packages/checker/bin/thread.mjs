// A thread of the command.
import { workerData } from "node:worker_threads";
import { start } from "./start.mjs";

if (workerData.logsToStderr) globalThis.console = new console.Console(process.stderr);
await start(workerData.module);
