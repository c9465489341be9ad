import { expect, test } from "vitest";
import { continuationLines } from "./continuation.ts";

const nowhere = { checkpoint: null, disk: null, mayUseDisk: true };

test("a report says how the search can go on", () => {
  expect(continuationLines({ limit: null }, nowhere)).toEqual([]);
  expect(continuationLines({ limit: "time-limit" }, nowhere)).toEqual([]);
  expect(continuationLines({ limit: "memory" }, nowhere)).toEqual([
    "With --disk FOLDER, the search goes on when its memory is full.",
  ]);
  expect(continuationLines({ limit: "interrupted", generated: 0 }, { ...nowhere, checkpoint: "saved" })).toEqual([
    "The search had not begun, so saved was not changed.",
  ]);
  expect(continuationLines({ limit: "max-depth" }, { ...nowhere, checkpoint: "saved" })).toEqual([
    "With a higher --max-depth, the same command goes on from the states that are saved in saved.",
  ]);
});

test("the disk is no way out of a full heap", () => {
  const full = { limit: "memory", fullHeap: "Node's heap is full." } as const;
  expect(continuationLines(full, nowhere)).toEqual([]);
  expect(continuationLines(full, { ...nowhere, checkpoint: "saved" })).toEqual([
    "With a larger heap, the same command goes on from the states that are saved in saved.",
  ]);
});

test("a full disk is named, with what to do and what is lost", () => {
  const full = { limit: "disk", notStored: "ENOSPC: no space left on device, write" } as const;
  const onDisk = { ...nowhere, disk: "/mnt", mayUseDisk: false };
  const named = "The folder /mnt took no more: ENOSPC: no space left on device, write.";
  const [first, advice] = continuationLines(full, onDisk);
  expect(first).toBe(named);
  expect(advice).toContain("It begins again, unless --checkpoint FILE");
  expect(continuationLines({ ...full, notSaved: "it was there" }, { ...onDisk, checkpoint: "saved" })).toEqual([
    named,
    "With more room there, or with another folder, the same command goes on from the states that are saved in saved.",
    "What was found after that is not in it: it was there.",
  ]);
});
