import { chmodSync, existsSync, mkdirSync, mkdtempSync, renameSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test, vi } from "vitest";
import { newRecord, readRecord, writeRecord } from "./admission/record.ts";
import { DirectoryWatch } from "./directory-watch.ts";
import { readIdentity, writeIdentity } from "./server/identity.ts";
import type { Identity } from "./server/identity.ts";
import { DATA_FILE, IDENTITY_FILE, JOURNAL_FILES, RECORD_FILE } from "./storage/file-names.ts";

const id = "00000000000000a1";
const identity: Identity = { version: 1, protocol: "raft", clusterId: id, memberId: id, bootstrap: [], members: [] };
const record = newRecord("admitted", "hash");

function rig() {
  const folder = mkdtempSync(join(tmpdir(), "quorate-"));
  const [directory, elsewhere] = [join(folder, "data"), join(folder, "elsewhere")];
  writeIdentity(directory, identity);
  writeRecord(directory, record);
  for (const file of [DATA_FILE, ...JOURNAL_FILES]) writeFileSync(join(directory, file), "");
  const log = { info: vi.fn(), warn: vi.fn() };
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] });
  const watch = new DirectoryWatch({ directory, identity, record: () => record, log, place: () => elsewhere });
  onTestFinished(() => {
    watch.stop();
    vi.useRealTimers();
    rmSync(folder, { recursive: true });
  });
  /** Each look sets the timer for the next. */
  const look = async (times: number): Promise<void> => {
    for (let done = 0; done < times; done++) {
      vi.runOnlyPendingTimers();
      while (vi.getTimerCount() === 0) await new Promise(setImmediate);
    }
  };
  return { directory, elsewhere, log, watch, look };
}

test("a deleted identity is written again, at the second look", async () => {
  const { directory, log, watch, look } = rig();
  rmSync(join(directory, IDENTITY_FILE));
  await look(1);
  expect(readIdentity(directory)).toBeNull();
  await look(3);
  expect([readIdentity(directory), watch.isAtRisk, log.warn.mock.calls.length]).toEqual([identity, false, 1]);
});

test("a deleted record is written again before the identity", async () => {
  const { directory, look } = rig();
  for (const file of [IDENTITY_FILE, RECORD_FILE]) rmSync(join(directory, file));
  await look(2);
  expect([readRecord(directory), readIdentity(directory)]).toEqual([record, null]);
});

test.each(["journal-0", "lock.mdb", IDENTITY_FILE])(
  "%s is reported if it can't be opened, and not replaced",
  async (file) => {
    const { directory, watch, look } = rig();
    rmSync(join(directory, file), { force: true });
    symlinkSync(file, join(directory, file));
    await look(3);
    expect(watch.isAtRisk).toBe(true);
  },
);

test("an identity that can't be written again is reported", async () => {
  const { directory, watch, look } = rig();
  rmSync(join(directory, IDENTITY_FILE));
  mkdirSync(join(directory, `${IDENTITY_FILE}.new`));
  await look(2);
  expect(watch.isAtRisk).toBe(true);
});

test("a stopped watch looks no more, since another process may have the directory by then", () => {
  rig().watch.stop();
  expect(vi.getTimerCount()).toBe(0);
});

test("a renamed directory is reported once, with its new place, until it is back", async () => {
  const { directory, elsewhere, log, watch, look } = rig();
  renameSync(directory, elsewhere);
  mkdirSync(directory);
  await look(3);
  expect([watch.isAtRisk, existsSync(join(directory, IDENTITY_FILE))]).toEqual([true, false]);
  expect(log.warn).toHaveBeenCalledExactlyOnceWith({ reason: expect.stringContaining(elsewhere) }, expect.any(String));
  rmSync(directory, { recursive: true });
  renameSync(elsewhere, directory);
  await look(2);
  expect([watch.isAtRisk, log.info.mock.calls.length]).toEqual([false, 1]);
});

// No permission holds back root.
test.skipIf(process.getuid?.() === 0)("a journal that can't be written any more is reported", async () => {
  const { directory, log, watch, look } = rig();
  chmodSync(join(directory, "journal-1"), 0o400);
  await look(2);
  expect(watch.isAtRisk).toBe(true);
  expect(log.warn).toHaveBeenCalledWith({ reason: expect.stringMatching(/journal-1.*rights/) }, expect.any(String));
});
