import { truncateSync } from "node:fs";
import { writeFile } from "node:fs/promises";
import { expect, onTestFinished, test } from "vitest";
import { snapshotFile } from "../server/snapshot-file.ts";
import { hashKv } from "../store/index.ts";
import { put } from "../store/testing/requests.ts";
import { after } from "../store/testing/run.ts";
import { withSnapshot } from "./snapshot-content.ts";
import { Workplace } from "./testing/workplace.ts";

test("a file that is too large to read at once is read in pieces", async () => {
  const workplace = new Workplace();
  onTestFinished(() => workplace.remove());
  const path = workplace.write("large.db", "");
  // Node reads at most 2 GiB at once. The file is sparse, so it takes no space on the disk.
  truncateSync(path, 2 ** 31 + 1);
  await expect(withSnapshot(path, () => null)).rejects.toThrow("It does not begin as a snapshot");
});

test("the progress names the check and then the copy, and is cleared at the end", async () => {
  const workplace = new Workplace();
  onTestFinished(() => workplace.remove());
  const path = workplace.path("small.db");
  await writeFile(path, snapshotFile(after(put("key", "value")), { clusterId: "0123456789abcdef", index: 7 }).chunks);
  const shown: string[] = [];
  const progress = { show: (work: string) => void shown.push(work), clear: () => void shown.push("cleared") };
  await withSnapshot(path, ({ store }) => hashKv(store, 0), progress);
  expect([...new Set(shown)]).toEqual(["Checking the snapshot", "Copying the data", "cleared"]);
});
