import { setImmediate as turn } from "node:timers/promises";
import { expect, onTestFinished, test, vi } from "vitest";
import { put } from "../../store/testing/requests.ts";
import { UNREAD_MS } from "../member.ts";
import { ApiClient } from "../testing/client.ts";
import { serve } from "../testing/serve.ts";
import { headOf } from "../transport/frames.ts";
import { numberFrame, SETTING, TYPE } from "../transport/h2/framing.ts";
import { data, headers, RawClient } from "../transport/h2/raw-client.ts";

test("the header has the snapshot's revision, so that a watch from there misses no write", async () => {
  const served = await serve();
  const client = new ApiClient(served.address);
  onTestFinished(() => {
    client.close();
    return served.close();
  });
  served.backend.apply([put("key", "saved")]);
  const saved = served.backend.snapshot();
  served.backend.snapshot = () => saved;
  served.backend.apply([put("key", "later")]);
  const download = client.stream("Maintenance", "Snapshot");
  download.send({});
  await download.ended();
  expect(download.responses[0]).toMatchObject({ header: { revision: "2" } });
});

test("a snapshot goes on for as long as its client takes anything", async () => {
  const served = await serve();
  served.backend.apply([put("key", "v".repeat(1_000_000))]);
  const client = await RawClient.greet(Number(served.address.split(":")[1]), [[SETTING.initialWindowSize, 0]]);
  onTestFinished(() => {
    vi.useRealTimers();
    client.close();
    return served.close();
  });
  await client.wait(TYPE.settings, 0);
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout", "setInterval", "clearInterval"] });
  client.write(headers(1, "/etcdserverpb.Maintenance/Snapshot"), data(1, headOf(0)));
  while (vi.getTimerCount() === 0) await turn();
  for (let count = 1; count <= 3; count++) {
    client.write(numberFrame(TYPE.windowUpdate, 1, 1));
    await client.wait(TYPE.data, 1, count);
    await vi.advanceTimersByTimeAsync(UNREAD_MS);
  }
  expect(served.calls).toEqual([]);
  await vi.advanceTimersByTimeAsync(UNREAD_MS);
  expect(served.calls).toEqual(["Maintenance/Snapshot UNAVAILABLE"]);
});
