/** A member for each test of the services Lock and Election, and calls of them through the JSON gateway. */

import { afterEach, beforeEach, expect, onTestFinished, vi } from "vitest";
import { Line } from "../contenders/line.ts";
import { Lines } from "../contenders/lines.ts";
import { serve } from "./serve.ts";
import type { Served } from "./serve.ts";
import { ask } from "./web.ts";

export let served: Served;
/** The number of calls that wait in line. */
export let waiters = 0;
/** The number of calls that use a line. */
export let openCalls = (): number => 0;

/** Each test of the file gets a new member with the leases 10, 11 and 12, and must leave no call open. */
export function useContenders(): void {
  beforeEach(async () => {
    countCalls();
    // Those who wait don't depend on the memory for clients' watchers.
    served = await serve({ watcherBytes: 0 });
    for (const id of ["10", "11", "12"]) served.backend.apply([{ type: "leaseGrant", id, ttl: 100 }]);
  });
  afterEach(async () => {
    await watching(0);
    await expect.poll(openCalls).toBe(0);
    await served.close();
    expect(served.faults).toEqual([]);
  });
}

function countCalls(): void {
  const { wait } = Line.prototype; // oxlint-disable-line typescript/unbound-method -- called with its line below
  const counted = vi.spyOn(Line.prototype, "wait").mockImplementation(function (this: Line, waiter) {
    const stop = wait.call(this, waiter);
    waiters += 1;
    return () => {
      waiters -= 1;
      stop();
    };
  });
  const opened = vi.spyOn(Lines.prototype, "of");
  openCalls = () => opened.mock.results.reduce((sum, line) => sum + (line.type === "return" ? line.value.calls : 0), 0);
  onTestFinished(() => {
    counted.mockRestore();
    opened.mockRestore();
  });
}

export const encoded = (text: string): string => Buffer.from(text).toString("base64");
export const name: string = encoded("job");

export async function call(path: string, body: object): Promise<object> {
  const { status, body: answer } = await ask(served.address, `/v3/${path}`, JSON.stringify(body));
  return { status, ...JSON.parse(answer) };
}

export const campaign = (lease: number, value: string): Promise<object> =>
  call("election/campaign", { name, lease, value: encoded(value) });
export const header = (revision: number): object => ({ revision: String(revision) });
/** Resolves when so many calls wait in line. */
export const waiting = (count: number): Promise<void> => expect.poll(() => waiters).toBe(count);
/** Each observer has a watcher, and so has each line in which calls wait. */
export const watching = (count: number): Promise<void> => expect.poll(() => served.watches().watchers).toBe(count);
