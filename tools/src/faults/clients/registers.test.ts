import { expect, onTestFinished, test, vi } from "vitest";
import type { EtcdClient, Seen, Version } from "../client.ts";
import type { Site } from "./client-kind.ts";
import { Connections } from "./connections.ts";
import { Registers } from "./registers.ts";

test("a part of a transaction is found by the last reads of a run too", async () => {
  const range: EtcdClient["range"] = () => Promise.resolve([{ key: "load/0/0", value: "a", revision: 2 }]);
  const connected = vi.spyOn(Connections.prototype, "to").mockReturnValue({ range } as EtcdClient);
  onTestFinished(() => connected.mockRestore());
  const registers = new Registers(
    { cluster: { names: ["m1"] }, random: { chance: () => true }, timeline: { events: [] } } as unknown as Site,
    { judge: "atomicity", shapes: [{ width: 2, sizes: null }], clients: 0, restMs: 0, comparing: 0, areKept: true },
  );
  await registers.work("load/", AbortSignal.abort());
  expect(registers.judge().violations).toEqual([]);
  expect((await registers.finish()).violations).toMatchObject([{ of: "atomicity" }]);
});

test.each([
  ["has succeeded", true, ["load/0 1"]],
  ["has no answer", null, ["load/0 1"]],
  ["has failed", false, []],
])("the values that watchers may see after a comparison that %s", async (_, succeeded, values) => {
  const stop = new AbortController();
  const transact: EtcdClient["transact"] = () => {
    stop.abort();
    if (succeeded === null) return Promise.reject(new Error("no answer"));
    return Promise.resolve({ succeeded, revision: 2, found: [] });
  };
  const connected = vi.spyOn(Connections.prototype, "any").mockReturnValue({ transact } as EtcdClient);
  onTestFinished(() => connected.mockRestore());
  const registers = new Registers(
    { random: { integer: () => 1, pick: ([first]: readonly unknown[]) => first } } as unknown as Site,
    { judge: "atomicity", shapes: [{ width: 2, sizes: null }], clients: 1, restMs: 0, comparing: 100, areKept: true },
  );
  await registers.work("load/", stop.signal);
  expect(registers.written().values).toEqual(values);
});

test.each([
  ["is reported if watchers saw no deletion", false, 1],
  ["is right if watchers see the deletion in the end", true, 0],
])("after a deletion without an answer, a key that the last reads miss %s", async (_, isSeen, count) => {
  const stop = new AbortController();
  const found: Version[] = [{ key: "load/0", value: "load/0 1", revision: 2 }];
  const events: Seen[] = [...found];
  const client = {
    put: () => Promise.resolve(2),
    delete: () => (stop.abort(), Promise.reject(new Error("no answer"))),
    range: () => Promise.resolve(found),
  } as unknown as EtcdClient;
  for (const method of ["any", "to"] as const) {
    const connected = vi.spyOn(Connections.prototype, method).mockReturnValue(client);
    onTestFinished(() => connected.mockRestore());
  }
  const putThenDelete = [1, 100];
  const random = { integer: () => putThenDelete.shift(), pick: ([first]: readonly unknown[]) => first };
  const catchUp = () => Promise.resolve(isSeen && events.push({ key: "load/0", value: null, revision: 3 }));
  const registers = new Registers(
    { cluster: { names: ["m1"] }, random, timeline: { events, statesOf: () => events, catchUp } } as unknown as Site,
    { judge: "atomicity", shapes: [{ width: 1, sizes: null }], clients: 1, restMs: 0, comparing: 0, areKept: true },
  );
  await registers.work("load/", stop.signal);
  await registers.conclude();
  expect(registers.judge().violations).toEqual([]);
  found.pop();
  expect((await registers.finish()).violations).toHaveLength(count);
  expect(registers.written().deletions).toEqual(["load/0"]);
});
