import { log } from "@quorate/core";
import type { Log, Plain } from "@quorate/core";
import { expect, test } from "vitest";
import { difference, NOTHING_HELD } from "./difference.ts";
import { joinedIn } from "./found.ts";
import type { Layout } from "./layout.ts";

/** Copies each entry, as a parser does. */
const copying: Layout<Log<Plain>> = {
  format: "copying/1",
  earlierFormats: [],
  split: (entries) => ({ head: null, log: entries, snapshot: null }),
  join: ({ log: read }) =>
    log.append(
      log.emptyLog<Plain>(),
      log.slice(read, 1, log.lastIndex(read)).map((entry) => structuredClone(entry)),
    ),
};

test("the first write after a start writes no entry again", () => {
  const read = log.append(
    log.emptyLog<Plain>(),
    Array.from({ length: 1_000 }, (_, at) => ({ at })),
  );
  const parts = { head: null, log: read, snapshot: null };
  const numbers = { next: () => 1, of: () => [] };
  const { durable, held } = joinedIn("directory", copying, {
    parts,
    held: difference(NOTHING_HELD, parts, numbers, 0).after,
  });
  expect(durable).toEqual(read);
  if (durable === null) return;
  const { operations } = difference(held, copying.split(log.append(durable, [{ at: 1_000 }])), numbers, 0);
  // The new entry, and the head.
  expect(operations).toHaveLength(2);
});
