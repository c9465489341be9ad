import { expect, onTestFinished, test, vi } from "vitest";
import type { EtcdClient, WatchResponse } from "../client.ts";
import type { Site } from "./client-kind.ts";
import { Connections } from "./connections.ts";
import { LateWatchers } from "./late-watchers.ts";

const PROGRESS: WatchResponse = { ended: null, events: [], progress: 9 };
const COMPACTED: WatchResponse = { ended: { reason: "", compacted: 5 }, events: [], progress: 0 };

test.each([
  ["a report of progress is wrong while the watcher lacks an event", [PROGRESS], true],
  ["a report of progress says nothing of a watcher that a compaction has ended", [COMPACTED, PROGRESS], false],
  ["an end without a compaction is wrong", [{ ...COMPACTED, ended: { reason: "", compacted: 0 } }], true],
])("%s", async (_, responses, isWrong) => {
  const stop = new AbortController();
  const nothing = (): void => undefined;
  const watch: EtcdClient["watch"] = (_keys, _from, onResponse) => {
    for (const response of responses) onResponse(response);
    stop.abort();
    return { stop: nothing, askProgress: nothing, pause: nothing, resume: nothing };
  };
  const connected = vi.spyOn(Connections.prototype, "to").mockReturnValue({ watch } as EtcdClient);
  onTestFinished(() => connected.mockRestore());
  const watchers = new LateWatchers({
    cluster: { names: ["m1"] },
    random: { chance: (percent: number) => percent < 50, integer: () => 2, pick: () => "m1" },
    timeline: { latest: 9, compacted: 5, events: [{ revision: 3, key: "load/a", value: "1" }] },
  } as unknown as Site);
  await watchers.work("load/", stop.signal);
  expect(watchers.judge().violations.length > 0).toBe(isWrong);
});
