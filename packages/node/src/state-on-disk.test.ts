/** A member's store is on its disk: a start opens it, and unused pages are removed. */

import { Server } from "node:net";
import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { afterEach, expect, test, vi } from "vitest";
import { crashed } from "./storage/harness.ts";
import { readContents } from "./storage/contents.ts";
import { lastRemovals } from "./storage/log-records.ts";
import type { Contents } from "./storage/contents.ts";
import { keyCountOf, revisionOf } from "./store/index.ts";
import { del, put } from "./store/testing/requests.ts";
import { LocalCluster } from "./testing/local-cluster.ts";
import { valueAt } from "./testing/reads.ts";

let cluster: LocalCluster;

afterEach(async () => {
  vi.restoreAllMocks();
  await cluster.close();
});

async function fill(value: string, count = 2_000): Promise<void> {
  const { member } = cluster.node("m1");
  for (let at = 0; at < count; at += 100) {
    const keys = Array.from({ length: 100 }, (_, i) => `key ${at + i}`);
    await Promise.all(keys.map((key) => member.propose(put(key, value.repeat(300)))));
  }
}

/** What a start would find if the member ended now. @param name of the copy that is read */
function contentsNow(name: string): Contents | null {
  return readContents(crashed(cluster.optionsOf("m1").dataDir, name));
}

/** The numbers of the pages in the open directory. */
function pagesNow(name: string): readonly number[] {
  return [...(contentsNow(name)?.pages.keys() ?? [])];
}

test("a start restores all committed data, and applies few commands for that", async () => {
  cluster = await LocalCluster.start(1, { snapshotCount: 1_000 });
  await cluster.leader();
  await fill("a");
  const revision = revisionOf(cluster.node("m1").member.store());
  // Commands don't wait while the state is saved, so a slow disk may be some hundred behind.
  let attempt = 0;
  await cluster.eventually("nearly all of it is saved", () => {
    return Promise.resolve((contentsNow(`save-${attempt++}`)?.written?.checkpoint?.applied ?? 0) > 1_600);
  });
  await cluster.stop("m1");
  let applied = 0;
  cluster.onApplied = () => {
    applied += 1;
  };
  const again = await cluster.run("m1");
  expect([revisionOf(again.member.store()), keyCountOf(again.member.store())]).toEqual([revision, 2_000]);
  expect(valueAt(again, "key 1999")).toBe("a".repeat(300));
  expect(applied).toBeLessThan(500);
});

test("a stop saves changes that were too costly to save before, so that the next start need not apply them", async () => {
  cluster = await LocalCluster.start(1);
  await cluster.leader();
  const writeAll = async (value: string): Promise<void> => {
    for (let from = 0; from < 12_000; from += 100) {
      const success = Array.from({ length: 100 }, (_, at) => put(`key ${from + at}`, value));
      await cluster.node("m1").member.propose({ type: "txn", compare: [], success, failure: [] });
    }
  };
  await writeAll("a".repeat(1_000));
  await writeAll("b");
  await cluster.stop("m1");
  let applied = 0;
  cluster.onApplied = (_, { type }) => {
    if (type === "txn") applied += 100;
  };
  const again = await cluster.run("m1");
  expect([keyCountOf(again.member.store()), valueAt(again, "key 11999")]).toEqual([12_000, "b"]);
  expect(applied).toBeLessThan(5_000);
});

test("a member without others stops with few entries on its disk, whenever it has last saved its state", async () => {
  cluster = await LocalCluster.start(1);
  await cluster.leader();
  await fill("a".repeat(3), 6_000);
  // These replace too many pages for a save of their own, and are enough for one at a stop on any disk.
  await fill("b", 6_000);
  // The stop itself would not wait for a slow disk.
  await cluster.node("m1").member.cutBeforeStop();
  await cluster.stop("m1");
  const { head, log } = readContents(cluster.optionsOf("m1").dataDir)?.written ?? expect.unreachable();
  expect(head.lastIndex - head.before).toBeLessThan(5_000);
  expect(lastRemovals(log)).toEqual([]);
  const again = await cluster.run("m1");
  expect([keyCountOf(again.member.store()), valueAt(again, "key 1999")]).toEqual([6_000, "b".repeat(300)]);
});

test("a start that takes many turns to apply its log opens the port for clients only after the last", async () => {
  cluster = await LocalCluster.start(1);
  await cluster.leader();
  // Too few for a saved state, so the next start applies all of them.
  const keys = Array.from({ length: 60 }, (_, at) => `key ${at}`);
  await Promise.all(keys.map((key) => cluster.write("m1", key, "a")));
  await cluster.stop("m1");
  const listen = vi.spyOn(Server.prototype, "listen");
  const port = Number(new URL(cluster.optionsOf("m1").listenClientUrls[0] ?? "").port);
  const isOpen = (): boolean => listen.mock.calls.some(([given]: readonly unknown[]) => given === port);
  const openAtPuts: boolean[] = [];
  cluster.onApplied = (_, { type }) => {
    if (type === "put") openAtPuts.push(isOpen());
    // Longer than a slice. A single member elects itself meanwhile.
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 10);
  };
  const again = await cluster.run("m1");
  expect([new Set(openAtPuts), isOpen()]).toEqual([new Set([false]), true]);
  expect(keyCountOf(again.member.store())).toBe(keys.length);
});

setFlagsFromString("--expose-gc");
const collectGarbage = runInNewContext("gc") as () => void;

test("pages that the present store no longer has are removed, also those that a start has found", async () => {
  cluster = await LocalCluster.start(1, { snapshotCount: 1_000, recordingFile: null });
  await cluster.leader();
  await fill("a");
  await cluster.stop("m1");
  await cluster.run("m1");
  await cluster.leader();
  const before = pagesNow("before");
  expect(before.length).toBeGreaterThan(30);
  const { member } = cluster.node("m1");
  await member.propose(del("", "\0"));
  await member.propose({ type: "compact", revision: revisionOf(member.store()) });
  // Enough commands to cut the log, so that no earlier state is needed any more.
  for (let at = 0; at < 24; at++) await Promise.all(Array.from({ length: 50 }, () => member.propose(put("key", "b"))));
  let attempt = 0;
  await cluster.eventually("the others are gone", async () => {
    // The log is cut at a saved state, which still has them if it was saved before they were deleted. So writing goes on.
    await Promise.all(Array.from({ length: 200 }, () => member.propose(put("key", "c"))));
    collectGarbage();
    await new Promise((resolve) => setTimeout(resolve, 200));
    const now = new Set(pagesNow(`look-${attempt++}`));
    return !before.some((id) => now.has(id));
  });
});
