/** Whatever happens to a log, its records are read as that log. */

import { log } from "@quorate/core";
import type { Log, Plain } from "@quorate/core";
import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import type { Operation } from "./database.ts";
import { LogReader } from "./log-reader.ts";
import { changeLog, completesCut, lastRemovals, NO_LOG, oldestIn } from "./log-records.ts";
import { nameOf, unsealEntries } from "./record.ts";

/** The records of a log in memory. */
class Disk {
  held = NO_LOG;
  readonly #records = new Map<string, Buffer>();

  write(entries: Log<Plain>) {
    const operations: Operation[] = [];
    this.held = changeLog(this.held, entries, operations);
    for (const operation of operations) {
      const key = operation.key.toString("hex");
      if (operation.type === "put") this.#records.set(key, operation.bytes);
      else expect(this.#records.delete(key)).toBe(true);
    }
    return operations.map(textOf);
  }

  read() {
    const { entries } = this.held;
    const bounds = { before: entries.before, lastIndex: log.lastIndex(entries), oldest: oldestIn(this.held) };
    const reader = new LogReader("directory", bounds);
    for (const key of [...this.#records.keys()].sort()) {
      const cell = cellOf(Buffer.from(key, "hex"), this.#records.get(key));
      const span = spanIn(cell);
      reader.take(span, () => unsealEntries(cell, span) ?? expect.fail("the checksum is right"));
    }
    return reader.end();
  }
}

function cellOf(key: Buffer, value: Buffer = Buffer.alloc(0)) {
  return { bytes: Buffer.concat([key, value]), keyAt: 0, dataAt: key.length, end: key.length + value.length };
}

function spanIn(cell: ReturnType<typeof cellOf>) {
  const name = nameOf(cell);
  return name.type === "entries" ? name.span : expect.fail("the record has entries");
}

function textOf({ type, key }: Operation) {
  const { from, through } = spanIn(cellOf(key));
  return `${type} ${from}-${through}`;
}

const all = <E extends Plain>(of: Log<E>) => log.slice(of, log.firstIndex(of), log.lastIndex(of));

let made = 0;
/** Each entry differs from all others. */
const grown = (of: Log<Plain>, count: number, bytes = 0) =>
  log.append(
    of,
    Array.from({ length: count }, () => ({ number: (made += 1), text: "x".repeat(bytes) })),
  );

const change = fc.oneof(
  fc.record({ type: fc.constant("append"), by: fc.oneof(fc.nat(5), fc.nat(700)), bytes: fc.constantFrom(0, 0, 500) }),
  fc.record({ type: fc.constantFrom("truncate", "cut", "begin"), by: fc.oneof(fc.nat(5), fc.nat(1_500)) }),
);

test("after any changes, the records have the log, and are known", async () => {
  const writes = fc.array(fc.record({ changes: fc.array(change, { maxLength: 3 }), restarts: fc.boolean() }));
  const property = fc.property(writes, (sequence) => {
    const disk = new Disk();
    let entries = NO_LOG.entries;
    for (const { changes, restarts } of sequence) {
      for (const next of changes) {
        if (next.type === "append") entries = grown(entries, next.by, next.bytes);
        else if (next.type === "cut") entries = log.dropThrough(entries, entries.before + next.by);
        else if (next.type === "begin") entries = log.emptyLog(Math.max(0, entries.before - next.by));
        else entries = log.truncateAfter(entries, Math.max(entries.before, log.lastIndex(entries) - next.by));
      }
      disk.write(entries);
      const found = disk.read();
      expect(JSON.stringify(all(found.entries))).toBe(JSON.stringify(all(entries)));
      expect(all(found.records)).toEqual(all(disk.held.records));
      if (restarts) [disk.held, entries] = [found, found.entries];
    }
  });
  await fc.assert(property, { numRuns: 300 });
});

describe("entries that are written together", () => {
  test.each([
    { count: 1, bytes: 10, records: ["put 1-1"] },
    { count: 3, bytes: 10, records: ["put 1-3"] },
    { count: 300, bytes: 0, records: ["put 1-255", "put 256-300"] },
    { count: 5, bytes: 8_000, records: ["put 1-2", "put 3-4", "put 5-5"] },
    { count: 2, bytes: 100_000, records: ["put 1-1", "put 2-2"] },
  ])("share records: $count of $bytes bytes", ({ count, bytes, records }) => {
    expect(new Disk().write(grown(NO_LOG.entries, count, bytes))).toEqual(records);
  });

  test("are not written again when others follow", () => {
    const disk = new Disk();
    disk.write(grown(NO_LOG.entries, 3));
    expect(disk.write(grown(disk.held.entries, 2))).toEqual(["put 4-5"]);
  });

  test("are written again if later ones among them are replaced, as far as the log has them", () => {
    const disk = new Disk();
    disk.write(grown(NO_LOG.entries, 9));
    expect(disk.write(log.dropThrough(disk.held.entries, 2))).toEqual([]);
    expect(disk.write(grown(log.truncateAfter(disk.held.entries, 6), 1))).toEqual(["remove 1-9", "put 3-7"]);
  });
});

test.each([
  ["500000000000000007", { type: "entries", span: { from: 7, through: 7 } }],
  ["50000000000000000702", { type: "entries", span: { from: 7, through: 8 } }],
  ["50000000000000000701", { type: "unknown", key: "50000000000000000701" }],
  ["50000000000000000700", { type: "unknown", key: "50000000000000000700" }],
])("the key %s", (key, name) => {
  expect(nameOf(cellOf(Buffer.from(key, "hex")))).toEqual(name);
});

describe("after a cut", () => {
  /** Has records of a hundred entries each. */
  function diskWith(records: number) {
    const disk = new Disk();
    for (let count = 0; count < records; count++) disk.write(grown(disk.held.entries, 100));
    return disk;
  }

  test("each write removes a portion, and the last one completes the cut", () => {
    const disk = diskWith(13);
    const cut = log.dropThrough(disk.held.entries, 1_250);
    const writes = [1, 2, 3, 4].map(() => {
      const before = disk.held;
      return [disk.write(cut).length, completesCut(before, disk.held), oldestIn(disk.held)];
    });
    expect(writes).toEqual([
      [5, false, 501],
      [5, false, 1_001],
      [2, true, 1_201],
      [0, false, 1_201],
    ]);
  });

  test("a single write may complete it", () => {
    const disk = diskWith(3);
    const before = disk.held;
    expect(disk.write(log.dropThrough(before.entries, 200))).toEqual(["remove 1-100", "remove 101-200"]);
    expect(completesCut(before, disk.held)).toBe(true);
  });

  test("a write removes more entries than it adds, however many these are", () => {
    const disk = diskWith(40);
    disk.write(grown(log.dropThrough(disk.held.entries, 4_000), 2_000));
    expect(oldestIn(disk.held)).toBe(2_501);
  });

  test.each([
    { obsolete: 3, last: "remove 201-300" },
    { obsolete: 201, last: "remove 19901-20000" },
  ])("closing removes the oldest of $obsolete obsolete records", ({ obsolete, last }) => {
    const { entries, records } = diskWith(obsolete + 1).held;
    const removals = lastRemovals({ entries: log.dropThrough(entries, obsolete * 100), records }).map(textOf);
    expect([removals[0], removals.at(-1)]).toEqual(["remove 1-100", last]);
  });
});

describe("the log from 5 to 9 is refused", () => {
  test.each([
    { spans: ["5-7"], oldest: null, why: "entry 8 is missing" },
    { spans: ["5-6", "8-9"], oldest: null, why: "entry 7 is missing" },
    { spans: ["1-3", "6-9"], oldest: 1, why: "entry 5 is missing" },
    { spans: ["5-7", "7-9"], oldest: null, why: "entries 7 to 9, but another one has entry 7" },
    { spans: ["3-7", "4-9"], oldest: 3, why: "entries 4 to 9, but another one has entry 4" },
    { spans: ["1-3", "1-9"], oldest: 1, why: "entries 1 to 9, but another one has entry 1" },
    { spans: ["5-10"], oldest: null, why: "entries 5 to 10, but the log goes from 5 to 9" },
    { spans: ["3-9"], oldest: null, why: "entries 3 to 9, but the log goes from 5 to 9" },
    { spans: ["1-2", "3-9"], oldest: 3, why: "entries 1 to 2, but the log goes from 5 to 9" },
  ])("with the records $spans", ({ spans, oldest, why }) => {
    const reader = new LogReader("directory", { before: 4, lastIndex: 9, oldest });
    expect(() => {
      for (const span of spans) {
        const [from = 0, through = 0] = span.split("-").map(Number);
        reader.take({ from, through }, () => Array.from({ length: through + 1 - from }, () => null));
      }
      reader.end();
    }).toThrow(why);
  });
});
