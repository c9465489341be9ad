/**
 * Another client, which puts a key again and again while a member is busy, and measures the longest wait. It has a process of
 * its own, since the client that makes the member busy is busy as well.
 */

import { fork } from "node:child_process";
import type { ChildProcess } from "node:child_process";
import { setTimeout as pause } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { Connection } from "./grpc.ts";
import { put } from "./requests.ts";

const FILE = fileURLToPath(import.meta.url);
const VALUE = Buffer.alloc(100, "v");
const BETWEEN_MS = 2;

export class OtherClient {
  readonly #process: ChildProcess;

  private constructor(process: ChildProcess) {
    this.#process = process;
  }

  /** Resolves after the first put. */
  static async start(endpoint: string): Promise<OtherClient> {
    const child = fork(FILE, [endpoint]);
    await next(child);
    return new OtherClient(child);
  }

  /** Ends it. Resolves with the longest wait since the start, in milliseconds. */
  async stop(): Promise<number> {
    const longest = next(this.#process);
    this.#process.send("stop");
    return Number(await longest);
  }
}

function next(child: ChildProcess): Promise<unknown> {
  return new Promise((resolve, reject) => {
    const ended = (): void => reject(new Error("The process of the other client has ended."));
    child.once("exit", ended);
    child.once("message", (message) => {
      child.off("exit", ended);
      resolve(message);
    });
  });
}

/** Repeats a call, and resolves with the longest wait for a success. A quick refusal does not end a wait. */
export async function longestWait(
  call: () => Promise<unknown>,
  isOver: () => boolean,
  now: () => number = () => performance.now(),
): Promise<number> {
  let longest = 0;
  let since = now();
  while (!isOver()) {
    const isDone = await call().then(
      () => true,
      () => false,
    );
    longest = Math.max(longest, now() - since);
    await pause(BETWEEN_MS);
    if (isDone) since = now();
  }
  return longest;
}

async function measure(endpoint: string): Promise<void> {
  const connection = new Connection(endpoint);
  const { path, request } = put("other", VALUE);
  const once = (): Promise<unknown> => connection.call(path, request);
  let isOver = false;
  await once().catch(() => undefined);
  process.once("message", () => {
    isOver = true;
  });
  // The benchmark may end without a word.
  process.once("disconnect", () => process.exit());
  process.send?.("ready");
  const longest = await longestWait(once, () => isOver);
  connection.close();
  process.send?.(longest, () => process.disconnect?.());
}

if (process.argv[1] === FILE) await measure(process.argv[2] ?? "");
