import { expect, onTestFinished, test, vi } from "vitest";
import type { EtcdClient } from "../client.ts";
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
