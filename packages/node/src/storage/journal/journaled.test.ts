import { mkdirSync } from "node:fs";
import { expect, test } from "vitest";
import type { Operation } from "../database.ts";
import { entryKey, inFolder } from "../harness.ts";
import { JOURNAL_KEY } from "../record.ts";
import { JournaledDatabase } from "./journaled.ts";

const put = (key: number, text: string): Operation => ({ type: "put", key: entryKey(key), bytes: Buffer.from(text) });
const remove = (key: number): Operation => ({ type: "remove", key: entryKey(key) });

/** Journals before a database that only notes its transactions. */
async function recorded(directory: string, done = () => Promise.resolve()) {
  mkdirSync(directory);
  const transactions: (readonly Operation[])[] = [];
  const commit = async (operations: readonly Operation[]): Promise<void> => {
    transactions.push(operations.filter(({ key }) => !key.equals(JOURNAL_KEY)));
    await done();
  };
  const journaled = await JournaledDatabase.open(directory, { commit, close: async () => {} }, false, null, []);
  return { journaled, transactions };
}

test("a transaction of the database has only the last operation for each key", () =>
  inFolder(async (directory) => {
    const { journaled, transactions } = await recorded(directory);
    await journaled.commitBeside([put(7, "gone"), remove(7)]);
    await journaled.commit([put(1, "first"), put(2, "gone"), remove(3)]);
    await journaled.commit([put(1, "second"), remove(2), put(3, "back"), put(4, "once")]);
    await journaled.close();
    expect(transactions.slice(-2)).toEqual([
      [remove(7)],
      [put(1, "second"), remove(2), put(3, "back"), put(4, "once")],
    ]);
  }));

test.each([
  { before: [], expected: [remove(1)] },
  { before: [put(1, "cut"), put(2, "kept")], expected: [remove(1), put(2, "kept")] },
])("closing adds its own operations to the $before.length in the journal", ({ before, expected }) =>
  inFolder(async (directory) => {
    const { journaled, transactions } = await recorded(directory);
    if (before.length > 0) await journaled.commit(before);
    await journaled.close([remove(1)]);
    expect(transactions.at(-1)).toEqual(expected);
  }),
);

test("the database also gets each key once when a journal ends, or a write is too large for it", () =>
  inFolder(async (directory) => {
    const { journaled, transactions } = await recorded(directory);
    await journaled.commit([put(1, "long".repeat(50_000)), put(2, "kept")]);
    await journaled.commit([remove(1)]);
    await journaled.endEarly();
    await journaled.commit([put(3, "first"), put(4, "kept")]);
    await journaled.commit([put(5, "large".repeat(200_000)), put(3, "second"), remove(5)]);
    await journaled.close();
    expect(transactions.slice(-2)).toEqual([
      [remove(1), put(2, "kept")],
      [put(3, "second"), put(4, "kept"), remove(5)],
    ]);
  }));

test("a journal does not end early while the database is busy with the one before", () =>
  inFolder(async (directory) => {
    let [busy, finish] = [Promise.resolve(), (): void => {}];
    const { journaled, transactions } = await recorded(directory, () => busy);
    busy = new Promise((resolve) => (finish = resolve));
    const keys = () => transactions.flat().map(({ key }) => key);
    for (const key of [1, 2]) {
      await journaled.commit([put(key, "long".repeat(50_000))]);
      await journaled.endEarly();
    }
    expect(keys()).toEqual([entryKey(1)]);
    finish();
    await journaled.commit([put(3, "short")]);
    await journaled.endEarly();
    expect(keys()).toEqual([1, 2, 3].map(entryKey));
    await journaled.close();
  }));

test.each([
  { database: "idle", expected: [12_000, 12_000, 12_000, 4_000] },
  { database: "busy", expected: [12_000, 28_000] },
])("many removals go to a database that is $database in transactions of $expected", ({ database, expected }) =>
  inFolder(async (directory) => {
    let [busy, finish] = [Promise.resolve(), (): void => {}];
    const { journaled, transactions } = await recorded(directory, () => busy);
    if (database === "busy") busy = new Promise((resolve) => (finish = resolve));
    for (let from = 0; from < 40_000; from += 500) {
      await journaled.commit(Array.from({ length: 500 }, (_, at) => remove(from + at)));
    }
    finish();
    await journaled.close();
    expect(transactions.slice(1).map(({ length }) => length)).toEqual(expected);
  }),
);
