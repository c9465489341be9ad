import { expect, test } from "vitest";
import { encodedEntriesOf, Page } from "../pages/page.ts";
import { hashKv, storeMachine } from "../store/index.ts";
import type { StoreState } from "../store/state.ts";
import { put } from "../store/testing/requests.ts";
import { after } from "../store/testing/run.ts";
import { snapshotFile } from "./snapshot-file.ts";
import { readSnapshotFile } from "./snapshot-reader.ts";

const of = { clusterId: "0123456789abcdef", index: 7 };

/** Many pages, and among them some that are larger than a piece. */
function manyPages() {
  const lengthOf = (at: number) => (at % 150 === 75 ? 300_000 : 5_000);
  return after(...Array.from({ length: 400 }, (_, at) => put(`${1000 + at}`, `${at % 10}`.repeat(lengthOf(at)))));
}

async function piecesOf(store: StoreState, between = () => undefined) {
  const { size, chunks } = snapshotFile(store, of);
  const pieces = [];
  for await (const piece of chunks) {
    pieces.push(piece);
    between();
  }
  return { size, pieces };
}

test("a file has the size that was announced and the whole store, in far fewer pieces than pages", async () => {
  const store = manyPages();
  const { size, pieces } = await piecesOf(store);
  const bytes = Buffer.concat(pieces);
  expect(bytes.length).toBe(size);
  const found = readSnapshotFile({ size, read: (from, length) => bytes.subarray(from, from + length) });
  expect(hashKv(found.store, 0)).toEqual(hashKv(store, 0));
  expect(pieces.length).toBeLessThan(storeMachine.toChunks(store).length / 5);
});

test("a file is read in pieces, since Node reads at most 2 GiB at once", async () => {
  const { size, pieces } = await piecesOf(manyPages());
  const bytes = Buffer.concat(pieces);
  let longest = 0;
  const read = (from: number, length: number) => {
    longest = Math.max(longest, length);
    return bytes.subarray(from, from + length);
  };
  hashKv(readSnapshotFile({ size, read }).store, 0);
  expect(longest).toBeLessThan(size / 2);
});

test("other pages may be read between two pieces, although all are read into the same memory", async () => {
  const store = manyPages();
  const expected = Buffer.concat((await piecesOf(store)).pieces);
  const shared = Buffer.alloc(400_000);
  for (const page of storeMachine.toChunks(store)) {
    if (!(page instanceof Page)) continue;
    const [{ parts }, bytes] = [page, Buffer.from(encodedEntriesOf(page))];
    page.onStored({
      read: () => parts,
      encoded: () => shared.subarray(0, bytes.copy(shared)),
      encodedBytes: bytes.length,
      onReplaced: () => undefined,
    });
  }
  const { pieces } = await piecesOf(store, () => void shared.fill(0));
  expect(Buffer.concat(pieces).equals(expected)).toBe(true);
});

test.each([
  ["overwritten", (bytes: Buffer) => Buffer.from(bytes.toString("latin1").replace("before", "after!"), "latin1")],
  ["cut off", (bytes: Buffer) => bytes.subarray(0, 20)],
])("a page is refused if its file was %s after the check", async (_what, change) => {
  const { size, pieces } = await piecesOf(after(put("a", "before")));
  let bytes: Buffer = Buffer.concat(pieces);
  const { store } = readSnapshotFile({ size, read: (from, length) => bytes.subarray(from, from + length) });
  const pages = storeMachine.toChunks(store).filter((chunk) => chunk instanceof Page);
  bytes = change(bytes);
  expect(() => pages.map(encodedEntriesOf)).toThrow("was changed while the file was in use");
  expect(() => hashKv(store, 0)).toThrow("was changed while the file was in use");
});
