// A thread of the command.
import { workerData } from "node:worker_threads";
import { start } from "./start.mjs";

await start(workerData.module);
