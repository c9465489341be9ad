import { truncateSync } from "node:fs";
import { expect, onTestFinished, test } from "vitest";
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
