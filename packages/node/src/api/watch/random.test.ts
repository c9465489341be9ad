/** Random writes, watchers and slow clients, with a turn of the event loop at every pause. Responses are compared with the store's events. */

import { setImmediate as turn } from "node:timers/promises";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { eventsSince, revisionOf } from "../../store/index.ts";
import type { StoreEvent } from "../../store/index.ts";
import { del, put, txn } from "../../store/testing/requests.ts";
import { HubRig } from "../testing/hub-rig.ts";
import type { RigClient } from "../testing/hub-rig.ts";
import { useSlowClock } from "../testing/slow-clock.ts";

/** A delivery pauses after one of these, and a batch is full after four. */
const LARGE = 270_000;
const key = fc.constantFrom("a", "b");
const client = fc.constantFrom(0, 1);
const write = fc.oneof(
  fc.tuple(key, fc.constantFrom(1, 2, LARGE, LARGE + 1)).map(([at, bytes]) => put(at, "v".repeat(bytes))),
  key.map((at) => put(at, "v".repeat(LARGE))),
  fc.constantFrom(txn([put("a", "t"), put("b", "tt")]), del("a", "c")),
);
const watch = fc.record({
  type: fc.constant("watch"),
  client,
  key: fc.constantFrom("a", "a", "b"),
  rangeEnd: fc.constantFrom("", "c"),
  filters: fc.constantFrom<readonly number[]>([], [], [0], [1]),
  prevKv: fc.boolean(),
  // Relative to the next revision.
  start: fc.constantFrom(0, 0, -1, -4, -20, 2),
});
const action = fc.oneof(
  { weight: 4, arbitrary: fc.record({ type: fc.constant("write"), writes: fc.array(write, { maxLength: 7 }) }) },
  { weight: 3, arbitrary: watch },
  { weight: 4, arbitrary: fc.record({ type: fc.constant("turns"), count: fc.integer({ min: 1, max: 12 }) }) },
  { weight: 4, arbitrary: fc.record({ type: fc.constantFrom("slow", "read", "progress"), client }) },
  { weight: 1, arbitrary: fc.record({ type: fc.constant("cancel"), client, id: fc.nat(3) }) },
  { weight: 1, arbitrary: fc.record({ type: fc.constant("compact") }) },
);

type Drawn<A> = A extends fc.Arbitrary<infer Value> ? Value : never;
type Watch = Drawn<typeof watch> & { readonly startRevision: number };
/** `asked` has the store's revision, and the number of messages so far, for each request for progress. */
type Client = { rig: RigClient; watches: Watch[]; asked: { revision: number; messages: number }[] };

async function play(actions: readonly Drawn<typeof action>[]) {
  const rig = new HubRig();
  const { backend } = rig;
  const newClient = (): Client => ({ rig: rig.client(), watches: [], asked: [] });
  const clients = [newClient(), newClient()] as const;
  const events: StoreEvent[] = [];
  for (const step of actions) {
    const revision = revisionOf(backend.store());
    const own = clients["client" in step ? step.client : 0];
    if (step.type === "write") {
      backend.apply(step.writes);
      for (const part of eventsSince(backend.store(), revision + 1))
        for (const event of part.events) events.push(event);
    } else if (step.type === "watch") {
      const startRevision = Math.max(1, revision + 1 + step.start);
      own.watches.push({ ...step, startRevision });
      own.rig.watch(step.key, { rangeEnd: step.rangeEnd, filters: step.filters, prevKv: step.prevKv, startRevision });
    } else if (step.type === "progress") {
      own.asked.push({ revision, messages: own.rig.messages.length });
      own.rig.ask({ progressRequest: {} });
    } else if (step.type === "turns") for (let left = step.count; left > 0; left--) await turn();
    else if (step.type === "slow") own.rig.isSlow = true;
    else if (step.type === "read") own.rig.read();
    else if (step.type === "cancel") own.rig.ask({ cancelRequest: { watchId: step.id } });
    else backend.apply([{ type: "compact", revision }]);
  }
  for (const own of clients) own.rig.read();
  await rig.settled();
  rig.hub.close();
  return { clients, events };
}

type Version = { readonly key: Buffer | string; readonly value: Buffer | string; readonly modRevision: number };

function textOf(type: number, kv: Version, before: Version | null): string {
  return `${kv.modRevision} ${type} ${kv.key.toString()} ${kv.value.length} ${before?.modRevision}`;
}

const typeOf = ({ type }: StoreEvent): number => (type === "put" ? 0 : 1);

function wantedBy({ key: from, rangeEnd, filters, startRevision }: Watch, events: readonly StoreEvent[]): StoreEvent[] {
  return events
    .filter(({ kv }) => kv.modRevision >= startRevision && (rangeEnd === "" ? kv.key === from : kv.key >= from))
    .filter((event) => !filters.includes(typeOf(event)));
}

function expectNoneUpTo(left: readonly StoreEvent[], revision: number): void {
  expect(left[0]?.kv.modRevision ?? Infinity).toBeGreaterThan(revision);
}

function check({ rig, watches, asked }: Client, events: readonly StoreEvent[], hasCompactions: boolean): void {
  const states = watches.map((its) => ({ prevKv: its.prevKv, left: wantedBy(its, events), isOpen: false }));
  const expectAllUpTo = (revision: number): void => {
    for (const { left, isOpen } of states) if (isOpen) expectNoneUpTo(left, revision);
  };
  for (const [at, response] of rig.responses.entries()) {
    const { revision } = response.header;
    const state = states[response.watchId];
    if (state === undefined) {
      expect(revision).toBeGreaterThanOrEqual(asked[0]?.revision ?? Infinity);
      // An answer counts for all earlier requests whose revision it has.
      while (asked[0] !== undefined && asked[0].messages <= at && asked[0].revision <= revision) asked.shift();
      expectAllUpTo(revision);
    } else if (response.created || response.canceled) {
      state.isOpen = response.created;
      if (!hasCompactions) expect(response.compactRevision).toBe(0);
    } else {
      const due = state.left.splice(0, response.events.length).map((event, place) => {
        // A compaction may take the previous value away.
        const isGone = hasCompactions && response.events[place]?.prevKv === null;
        return textOf(typeOf(event), event.kv, state.prevKv && !isGone ? event.prevKv : null);
      });
      expect([state.isOpen, response.events.map(({ type, kv, prevKv }) => textOf(type, kv, prevKv))]).toEqual([
        true,
        due,
      ]);
      expect(revision).toBeGreaterThanOrEqual(response.events.at(-1)?.kv.modRevision ?? Infinity);
      expectNoneUpTo(state.left, revision);
    }
  }
  expectAllUpTo(Number.MAX_VALUE);
}

test("each watcher gets its events once and in order, and no header or report of progress is ahead of them", async () => {
  useSlowClock();
  const actions = fc.array(action, { minLength: 10, maxLength: 30, size: "max" });
  await fc.assert(
    fc.property(fc.array(watch, { minLength: 2, maxLength: 4 }), actions, async (first, then) => {
      const { clients, events } = await play([...first, ...then]);
      const hasCompactions = then.some(({ type }) => type === "compact");
      for (const own of clients) check(own, events, hasCompactions);
    }),
    { numRuns: 150 },
  );
});
