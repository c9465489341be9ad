/** So many watchers that a delivery takes several turns of the event loop, during which writes go on. */

import { setImmediate as turn } from "node:timers/promises";
import { beforeEach, expect, onTestFinished, test, vi } from "vitest";
import { KEPT_MS } from "../held-revision.ts";
import * as keyValues from "../key-values.ts";
import { SLICE_KEYS } from "../../store/slices.ts";
import { put } from "../../store/testing/requests.ts";
import { HubRig } from "../testing/hub-rig.ts";
import type { Response, RigClient } from "../testing/hub-rig.ts";
import { useSlowClock } from "../testing/slow-clock.ts";
import { Batch } from "./batch.ts";
import { STORES_MAX } from "./earlier-stores.ts";

const WATCHERS = 4 * SLICE_KEYS;

let rig: HubRig;
beforeEach(() => {
  useSlowClock();
  rig = new HubRig(60_000);
  return () => rig.hub.close();
});

function crowd(optionsOf = (_at: number) => ({}), count = WATCHERS) {
  const client = rig.client();
  for (let at = 0; at < count; at++) client.watch("a", optionsOf(at));
  client.messages.length = 0;
  return client;
}

/** The most that a number has grown or shrunk in one turn, until it has this value. */
async function mostInTurn(count: () => number, goal: number, begin: () => void): Promise<number> {
  let [last, most] = [count(), 0];
  begin();
  for (;;) {
    most = Math.max(most, Math.abs(count() - last));
    last = count();
    if (last === goal) return most;
    await turn();
  }
}

/** Returns the revision. */
const write = (value = "v") => rig.backend.apply([put("a", value)])[0]?.revision ?? 0;
const revisionsOf = ({ events }: Response) => events.map(({ kv }) => kv.modRevision);

test.each([
  ["one key", () => ({})],
  ["different ranges", (at: number) => ({ rangeEnd: `b${at}` })],
])("watchers of %s get an event over several turns", async (_, optionsOf) => {
  const client = crowd(optionsOf);
  expect(await mostInTurn(() => client.messages.length, WATCHERS, write)).toBeLessThanOrEqual(SLICE_KEYS);
  expect(new Set(client.responses.map(({ watchId }) => watchId)).size).toBe(WATCHERS);
});

test("a watcher that is behind reads the revisions of large values over several turns", async () => {
  for (let count = 0; count < 5; count++) write();
  write("v".repeat(300_000));
  const added = vi.spyOn(Batch.prototype, "add");
  onTestFinished(() => added.mockRestore());
  const watch = (): void => rig.client().watch("a", { startRevision: 2 });
  expect(await mostInTurn(() => added.mock.calls.length, 6, watch)).toBe(1);
});

test("many that are behind get their events over several turns", async () => {
  write();
  const client = crowd(() => ({ startRevision: 2 }));
  const most = await mostInTurn(
    () => client.messages.length,
    WATCHERS,
    () => undefined,
  );
  expect(most).toBeLessThanOrEqual(SLICE_KEYS);
});

test("watchers of a closed stream leave over several turns", async () => {
  const { session } = crowd();
  const most = await mostInTurn(
    () => rig.hub.figures.watchers,
    0,
    () => session.closed(),
  );
  expect(most).toBeLessThanOrEqual(SLICE_KEYS);
  await expect.poll(() => rig.hub.figures.streams).toBe(0);
});

test("so do those of many streams that close together, though each has few", async () => {
  const sessions = Array.from({ length: 20 }, () => crowd(undefined, 100).session);
  const closeAll = (): void => sessions.forEach((session) => session.closed());
  expect(await mostInTurn(() => rig.hub.figures.watchers, 0, closeAll)).toBeLessThanOrEqual(SLICE_KEYS);
});

test("streams whose timers fire together report progress over several turns, and not once they are closed", async () => {
  vi.useFakeTimers({ toFake: ["setInterval", "clearInterval"] });
  onTestFinished(() => void vi.useRealTimers());
  const [gone, ...clients] = Array.from({ length: 21 }, () => crowd(() => ({ progressNotify: true }), 100));
  const sent = (): number => clients.reduce((sum, { messages }) => sum + messages.length, 0);
  const fire = (): void => {
    vi.advanceTimersByTime(60_000);
    gone?.session.closed();
  };
  expect(await mostInTurn(sent, 2_000, fire)).toBeLessThanOrEqual(SLICE_KEYS);
  expect(gone?.messages).toEqual([]);
});

test("the writes during a delivery are one response for each watcher, and are encoded once", async () => {
  const client = crowd();
  const encodings = vi.spyOn(keyValues, "encodeEvent");
  onTestFinished(() => encodings.mockRestore());
  for (let count = 0; count < 4; count++) write();
  await rig.settled();
  const { responses } = client;
  expect(responses).toHaveLength(2 * WATCHERS);
  expect(responses.filter(({ watchId }) => watchId === 7).map(revisionsOf)).toEqual([[2], [3, 4, 5]]);
  expect(encodings).toHaveBeenCalledTimes(4);
});

test.each([10_000, 100_000])(
  "all watchers get values of %i bytes from the same memory, also late ones",
  async (bytes) => {
    const optionsOf = (at: number) => (at % 2 === 0 ? {} : { rangeEnd: `b${at}` });
    const early = crowd(optionsOf, 6);
    rig.backend.apply([put("a", "v".repeat(bytes)), put("a", "w".repeat(bytes))]);
    await rig.settled();
    const late = crowd((at) => ({ ...optionsOf(at), startRevision: 2 }), 4);
    await rig.settled();
    const long = [...early.messages, ...late.messages].flat().filter(({ length }) => length > bytes);
    // Short ones may be neighbours in Node's pool.
    const inBuffers = Map.groupBy(long, ({ buffer }) => buffer).values();
    const places = inBuffers.flatMap((some) => new Set(some.map(({ byteOffset }) => byteOffset))).toArray();
    expect([long.length, places.length]).toEqual([20, 2]);
  },
);

test("a large value goes to one watcher in a slice", async () => {
  const client = crowd(undefined, 5);
  const most = await mostInTurn(
    () => client.messages.length,
    5,
    () => write("v".repeat(300_000)),
  );
  expect(most).toBe(1);
});

test("events for very many ranges are collected over several turns", async () => {
  crowd((at) => ({ rangeEnd: `b${at}` }));
  const added = vi.spyOn(Batch.prototype, "add");
  onTestFinished(() => added.mockRestore());
  expect(await mostInTurn(() => added.mock.calls.length, WATCHERS, write)).toBeLessThanOrEqual(SLICE_KEYS);
});

test("a watcher that is behind at a compaction has some seconds to catch up, and a new one has none", async () => {
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] });
  onTestFinished(() => void vi.useRealTimers());
  const [quick, slow] = [crowd(undefined, 1), crowd(undefined, 1)];
  quick.isSlow = slow.isSlow = true;
  for (let count = 0; count < 3; count++) {
    write();
    rig.backend.apply([{ type: "compact", revision: write() }]);
    while (rig.hub.isDelivering || rig.hub.compacted < rig.hub.appliedRevision) await turn();
  }
  const late = rig.client();
  late.watch("a", { startRevision: 6 });
  quick.read();
  while (rig.hub.figures.slow > 1) await turn();
  vi.advanceTimersByTime(KEPT_MS);
  slow.read();
  await rig.settled();
  expect(quick.responses.flatMap(revisionsOf)).toEqual([2, 3, 4, 5, 6, 7]);
  for (const { responses } of [slow, late])
    expect(responses).toMatchObject([{}, { canceled: true, compactRevision: 7 }]);
});

test("a watcher that is behind at a compaction gets the previous value at the compacted revision", async () => {
  const client = crowd(() => ({ prevKv: true }), 1);
  client.isSlow = true;
  write("first");
  const revision = write("second");
  rig.backend.apply([{ type: "compact", revision }]);
  while (rig.hub.isDelivering || rig.hub.compacted < revision) await turn();
  client.read();
  await rig.settled();
  expect(client.responses[1]?.events).toMatchObject([{ prevKv: { value: Buffer.from("first") } }]);
});

test("a new watcher can't begin before a compaction that waits behind a delivery", () => {
  crowd();
  write();
  const revision = write();
  rig.backend.apply([{ type: "compact", revision }]);
  const late = rig.client();
  late.watch("a", { startRevision: revision - 1 });
  expect(rig.hub.compacted).toBeLessThan(revision);
  expect(late.responses).toMatchObject([{ created: true }, { canceled: true, compactRevision: revision }]);
});

test("a member that stops delivers the rest at once", () => {
  const client = crowd();
  write();
  rig.hub.finishDeliveries();
  expect(client.messages).toHaveLength(WATCHERS);
});

test("a delivery collects little for watchers that writes outrun, and has all for the others", async () => {
  const [outrun, other] = [crowd(undefined, 1), rig.client()];
  other.watch("b");
  outrun.isSlow = true;
  const encodings = vi.spyOn(keyValues, "encodeEvent");
  onTestFinished(() => encodings.mockRestore());
  rig.backend.apply([...Array.from({ length: 40 }, () => put("a", "v".repeat(300_000))), put("b", "last")]);
  while (rig.hub.isDelivering) await turn();
  expect(other.responses.map(revisionsOf)).toEqual([[], [42]]);
  expect([encodings.mock.calls.length, rig.hub.figures.slow]).toEqual([4 + 1, 1]);
  outrun.read();
  await rig.settled();
  expect(outrun.responses.flatMap(revisionsOf)).toEqual(Array.from({ length: 40 }, (_, at) => at + 2));
});

test("a delivery ends early for ranges that have over a million events together", async () => {
  const client = crowd((at) => ({ rangeEnd: `b${at}` }));
  client.isSlow = true;
  rig.backend.apply(Array.from({ length: 510 }, () => put("a", "")));
  while (rig.hub.isDelivering) await turn();
  // One response fills the stream, and the others its reserve.
  expect(client.responses).toMatchObject(Array(18).fill({ header: { revision: 1 + 1_000_000 / WATCHERS } }));
  expect(rig.hub.figures.slow).toBe(WATCHERS);
});

test("compactions during a delivery cancel no watcher, and only a few stores wait", async () => {
  const client = crowd();
  for (let count = 0; count < 3 * STORES_MAX; count++) {
    write();
    rig.backend.apply([{ type: "compact", revision: write() }]);
    expect(rig.hub.appliedRevision - rig.hub.revision).toBeLessThanOrEqual(2 * STORES_MAX);
  }
  await rig.settled();
  const own = client.responses.filter(({ watchId }) => watchId === 7);
  expect(own.flatMap(revisionsOf)).toEqual(Array.from({ length: 6 * STORES_MAX }, (_, at) => at + 2));
});

/** Writes in each turn, so that one delivery follows the other, until the client has so many messages. */
async function writeUntil(client: RigClient, count: number): Promise<void> {
  for (let turns = 0; client.messages.length < count; turns++) {
    expect(turns).toBeLessThan(200);
    write();
    await turn();
  }
}

test("a request for progress is answered while one delivery follows the other, with what was applied before it", async () => {
  const [, client] = [crowd(), rig.client()];
  client.watch("b");
  write();
  const revision = write();
  client.ask({ progressRequest: {} });
  await writeUntil(client, 2);
  expect(client.responses[1]?.watchId).toBe(-1);
  expect(client.responses[1]?.header.revision).toBeGreaterThanOrEqual(revision);
});

test("so are requests that come more often than deliveries end, and the last one too", async () => {
  const [, client] = [crowd(), rig.client()];
  client.watch("b");
  let revision = 0;
  for (let turns = 0; client.messages.length < 3; turns++) {
    expect(turns).toBeLessThan(200);
    revision = write();
    client.ask({ progressRequest: {} });
    await turn();
  }
  await rig.settled();
  await expect.poll(() => client.responses.at(-1)?.header.revision).toBe(revision);
});

test("requests for progress that wait for a delivery are answered over several turns", async () => {
  const clients = Array.from({ length: 5 }, () => crowd(undefined, 1));
  write();
  for (const client of clients) client.ask({ progressRequest: {} });
  const answered = () => clients.filter(({ responses }) => responses.at(-1)?.watchId === -1).length;
  expect(answered()).toBe(0);
  expect(await mostInTurn(answered, clients.length, () => undefined)).toBe(1);
});

test("a stream that closes while it catches up gets no report of progress", async () => {
  // The catching up pauses after it has sent so large a value.
  write("v".repeat(300_000));
  const [leaving, next] = [crowd(() => ({ startRevision: 2 }), 1), crowd(() => ({ startRevision: 2 }), 1)];
  leaving.ask({ progressRequest: {} });
  while (leaving.messages.length === 0) await turn();
  leaving.session.closed();
  // Streams catch up one after the other.
  while (next.messages.length === 0) await turn();
  expect(leaving.responses.map(revisionsOf)).toEqual([[2]]);
});

test("a regular report of progress waits for the end of a delivery", async () => {
  vi.useFakeTimers({ toFake: ["setInterval"] });
  onTestFinished(() => void vi.useRealTimers());
  const [, client] = [crowd(), rig.client()];
  client.watch("b", { progressNotify: true });
  write();
  vi.advanceTimersByTime(60_000);
  expect(client.messages).toHaveLength(1);
  await writeUntil(client, 2);
  expect(client.responses[1]).toMatchObject({ watchId: 0, header: { revision: 2 }, events: [] });
});

test("responses of one revision have the term of the moment at which they are sent", async () => {
  const client = crowd();
  write();
  while (client.messages.length === 0) await turn();
  rig.backend.term = 3;
  await rig.settled();
  const terms = client.responses.map(({ header }) => header.raftTerm);
  expect([terms[0], terms.at(-1)]).toEqual([2, 3]);
});

test("a request for progress does not go through all watchers of its stream", () => {
  const client = crowd((at) => (at === WATCHERS - 1 ? { startRevision: rig.hub.revision + 2, watchId: -7 } : {}));
  const looks = vi.spyOn(rig.hub, "isUpToDate");
  client.ask({ progressRequest: {} });
  expect(client.responses).toEqual([]);
  client.ask({ cancelRequest: { watchId: -7 } });
  expect(client.responses).toMatchObject([{ canceled: true }, { watchId: -1 }]);
  expect(looks).toHaveBeenCalledTimes(1);
});

test("a request for progress waits for each watcher that begins later, and looks no more at those that have begun", () => {
  const client = crowd((at) => ({ startRevision: rig.hub.revision + 2 + at }), 2);
  const { revision } = rig.hub;
  const answers = () => client.responses.filter(({ watchId }) => watchId === -1).map(({ header }) => header.revision);
  client.ask({ progressRequest: {} });
  for (const _ of [1, 2]) {
    expect(answers()).toEqual([]);
    write();
    rig.hub.finishDeliveries();
  }
  expect(answers()).toEqual([revision + 2]);
  const looks = vi.spyOn(rig.hub, "isUpToDate");
  client.ask({ progressRequest: {} });
  expect(answers()).toHaveLength(2);
  expect(looks).not.toHaveBeenCalled();
});
