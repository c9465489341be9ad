import { setImmediate as turn } from "node:timers/promises";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { put } from "../../store/testing/requests.ts";
import { KEPT_MS } from "../held-revision.ts";
import { HubRig } from "../testing/hub-rig.ts";
import { bytesOfAnswer } from "../transport/transport.ts";
import { RESERVE_BYTES } from "./reserve.ts";

let rig: HubRig;
beforeEach(() => {
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] });
  rig = new HubRig();
});
afterEach(() => {
  rig.hub.close();
  vi.useRealTimers();
});

function write(key: string): void {
  rig.backend.apply([put(key, "v".repeat(1_000))]);
  rig.hub.finishDeliveries();
}

test("a compaction cancels a busy watcher on a slow line, but not the quiet one beside it", async () => {
  const client = rig.client();
  for (const key of ["quiet", "busy"]) client.watch(key);
  client.isSlow = true;
  for (let count = 0; count < 200; count++) write("busy");
  for (const key of ["quiet", "quiet", "busy"]) write(key);
  rig.backend.apply([{ type: "compact", revision: rig.hub.revision }]);
  while (rig.hub.compacted < rig.hub.revision) await turn();
  vi.advanceTimersByTime(KEPT_MS);
  client.read();
  await rig.settled();
  expect(client.responses.filter(({ canceled }) => canceled)).toMatchObject([{ watchId: 1 }]);
  expect(client.responses.flatMap(({ watchId, events }) => (watchId === 0 ? events : []))).toHaveLength(2);
});

test("all watchers of a full stream share one reserve, which is new after the client has read", async () => {
  const client = rig.client();
  for (let count = 0; count < 1_000; count++) client.watch("key");
  for (let round = 0; round < 2; round++) {
    client.messages.length = 0;
    client.isSlow = true;
    write("key");
    const bytes = client.messages.reduce((sum, message) => sum + bytesOfAnswer(message), 0);
    expect(bytes).toBeGreaterThan(RESERVE_BYTES / 2);
    expect(bytes).toBeLessThan(RESERVE_BYTES);
    client.read();
    await rig.settled();
    expect(client.messages).toHaveLength(1_000);
  }
});
