/** Requests of sessions are carried out once each, whatever is repeated, in any order, and after any restore. */

import type { Plain } from "@quorate/core";
import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { decode, encode } from "../codec.ts";
import { contentOf, hashKv, range, storeMachine } from "../store/index.ts";
import { get, put } from "../store/testing/requests.ts";
import type { ClientCommand, SessionLimits, StoreCommand, StoreResult } from "../store/types.ts";
import { ANSWER_BYTES_MAX, isClientId, once, UNDER_WAY_MAX } from "./session-machine.ts";
import type { OnceResult, OnceState } from "./session-machine.ts";
import { FORMER_SESSIONS_MAX, IDLE_MS } from "./session-room.ts";

const NONCE = "00000000000000aa";

function open(nonce = NONCE, limits: SessionLimits | null = null): ClientCommand {
  return { type: "sessionOpen", nonce, limits };
}

function request(client: string, sequence: number, command: StoreCommand, acknowledged = sequence): ClientCommand {
  return { type: "sessionRequest", client, sequence, acknowledged, command };
}

/** A machine whose commands have the indexes from 1 on. */
class Machine {
  state: OnceState;
  index = 0;

  constructor(state: OnceState = once.initial) {
    this.state = state;
  }

  apply(command: ClientCommand): OnceResult {
    expect(once.isCommand(command)).toBe(true);
    this.index += 1;
    const { state, result } = once.apply(this.state, command, this.index);
    this.state = state;
    return result;
  }

  openSession(nonce = NONCE): string {
    const { result } = this.apply(open(nonce));
    return result.ok && result.value.type === "sessionOpened" ? result.value.client : expect.fail("it was opened");
  }

  versionOf(key: string): number {
    const outcome = range(this.state.machine, get(key));
    return outcome.ok ? (outcome.value.kvs[0]?.version ?? 0) : expect.fail("it was read");
  }

  /** The state after it was written to a snapshot and read again. */
  restored(): OnceState {
    return once.fromChunks(once.toChunks(this.state).map((chunk) => decode(encode(contentOf(chunk)))));
  }
}

describe("a request through a session", () => {
  test("is carried out the first time, and has the same answer each time", () => {
    const machine = new Machine();
    const client = machine.openSession();
    const first = machine.apply(request(client, 1, put("key", "a")));
    expect(first).toMatchObject({ result: { ok: true, revision: 2 }, applied: put("key", "a") });
    machine.apply(put("key", "by another"));
    const { machine: store } = machine.state;
    const second = machine.apply(request(client, 1, put("key", "a")));
    expect(second).toEqual({ result: first.result, applied: null });
    expect(machine.state.machine).toBe(store);
    expect(machine.versionOf("key")).toBe(2);
  });

  test("that failed always has the same error", () => {
    const machine = new Machine();
    const client = machine.openSession();
    const leased = { ...put("key", "a"), lease: "5" };
    expect(machine.apply(request(client, 1, leased)).result).toMatchObject({ ok: false, error: "leaseNotFound" });
    machine.apply({ type: "leaseGrant", id: "5", ttl: 60 });
    expect(machine.apply(request(client, 1, leased))).toMatchObject({
      result: { error: "leaseNotFound" },
      applied: null,
    });
    expect(machine.versionOf("key")).toBe(0);
  });

  test("is refused after its answer was acknowledged, and is not carried out", () => {
    const machine = new Machine();
    const client = machine.openSession();
    machine.apply(request(client, 1, put("key", "a")));
    machine.apply(request(client, 2, put("key", "b")));
    const late = machine.apply(request(client, 1, put("key", "a")));
    expect(late).toMatchObject({ result: { ok: false, error: "answerAcknowledged" }, applied: null });
    expect(machine.versionOf("key")).toBe(2);
  });

  test("does not get the answer of another request with the same number", () => {
    const machine = new Machine();
    const client = machine.openSession();
    machine.apply(request(client, 1, put("key", "a")));
    for (const other of [put("key", "b"), { type: "leaseGrant", id: "5", ttl: 60 }] as const) {
      const answer = machine.apply(request(client, 1, other));
      expect(answer).toMatchObject({ result: { ok: false, error: "sequenceReused" }, applied: null });
    }
    expect(machine.versionOf("key")).toBe(1);
    expect(machine.apply(request(client, 1, put("key", "a"))).result).toMatchObject({ ok: true, revision: 2 });
  });

  test("for a lease is recognised by the lease's id, whatever time to live a member's flags require", () => {
    const machine = new Machine();
    const client = machine.openSession();
    const grant = (ttl: number): ClientCommand => request(client, 1, { type: "leaseGrant", id: "5", ttl });
    expect(machine.apply(grant(2)).result).toMatchObject({ ok: true, value: { type: "done" } });
    expect(machine.apply(grant(3)).result).toMatchObject({ ok: true, value: { type: "grantedBefore" } });
  });

  test("may be one of several concurrent ones, in any order", () => {
    const machine = new Machine();
    const client = machine.openSession();
    for (const sequence of [3, 1, 2, 3, 1]) machine.apply(request(client, sequence, put(`${sequence}`, "a"), 1));
    expect(["1", "2", "3"].map((key) => machine.versionOf(key))).toEqual([1, 1, 1]);
  });

  test("whose answer is too long to store is not carried out again", () => {
    const machine = new Machine();
    const client = machine.openSession();
    const value = "v".repeat(ANSWER_BYTES_MAX);
    machine.apply(put("key", value));
    const asking = request(client, 1, { ...put("key", "b"), prevKv: true });
    expect(machine.apply(asking).result).toMatchObject({ ok: true, value: { prevKv: { value } } });
    expect(machine.apply(asking)).toMatchObject({ result: { ok: false, error: "answerTooLong" }, applied: null });
    expect(machine.versionOf("key")).toBe(2);
    expect(encode(once.toChunks(machine.state).map(contentOf)).length).toBeLessThan(ANSWER_BYTES_MAX * 2);
  });
});

describe("a session", () => {
  test("that was never opened, or of another lineage, or no id at all, has expired", () => {
    const machine = new Machine();
    const client = machine.openSession();
    for (const other of [`${NONCE}-9`, "00000000000000bb-1", "none", `${client}-1`, `${client}0`]) {
      const answer = machine.apply(request(other, 1, put("key", "a")));
      expect(answer).toMatchObject({ result: { ok: false, error: "sessionExpired" }, applied: null });
    }
    expect(machine.versionOf("key")).toBe(0);
  });

  test("of an earlier version expires when there are too many others, the one that was used least recently first", () => {
    const machine = new Machine();
    const [old, used] = [machine.openSession(), machine.openSession()];
    machine.apply(request(old, 1, put("old", "a")));
    machine.apply(request(used, 1, put("used", "a")));
    for (let others = 2; others <= FORMER_SESSIONS_MAX; others++) machine.openSession();
    expect(machine.apply(request(used, 1, put("used", "a"))).result).toMatchObject({ ok: true });
    expect(machine.apply(request(old, 1, put("old", "a"))).result).toMatchObject({ error: "sessionExpired" });
    expect(machine.versionOf("old")).toBe(1);
  });

  test("in use does not expire for others, but an idle one does", () => {
    const machine = new Machine();
    const openAt = (minutes: number): StoreResult => {
      return machine.apply(open(NONCE, { now: 1e12 + minutes * 60_000, sessionsMax: 3, bytesMax: 1_000 })).result;
    };
    const clients = [0, 0, 0].map((minutes) => {
      const result = openAt(minutes);
      return result.ok && result.value.type === "sessionOpened" ? result.value.client : expect.fail("there is room");
    });
    expect(openAt(IDLE_MS / 60_000)).toMatchObject({ ok: false, error: "tooManySessions" });
    const use = (at: number, sequence: number): StoreResult =>
      machine.apply(request(clients[at] ?? "", sequence, put(`${at}`, "a"))).result;
    expect(use(0, 1).ok).toBe(true);
    expect(use(2, 1).ok).toBe(true);
    machine.state = machine.restored();
    expect(openAt(IDLE_MS / 60_000 + 1)).toMatchObject({ ok: false, error: "tooManySessions" });
    expect(openAt((2 * IDLE_MS) / 60_000)).toMatchObject({ ok: true });
    expect(use(1, 1)).toMatchObject({ error: "sessionExpired" });
    expect([use(0, 2).ok, use(2, 2).ok]).toEqual([true, true]);
  });

  test("stores no answers beyond the limit, and has space again after acknowledgements", () => {
    const machine = new Machine();
    const { result } = machine.apply(open(NONCE, { now: 0, sessionsMax: 3, bytesMax: 1_000 }));
    const client = result.ok && result.value.type === "sessionOpened" ? result.value.client : "";
    machine.apply(put("key", "v".repeat(600)));
    const read = (sequence: number): ClientCommand =>
      request(client, sequence, { ...put("key", "v".repeat(600)), prevKv: true }, sequence - (sequence % 2));
    expect([2, 3].map((sequence) => machine.apply(read(sequence)).result.ok)).toEqual([true, true]);
    expect(machine.apply(read(2)).result).toMatchObject({ ok: true });
    expect(machine.apply(read(3)).result).toMatchObject({ error: "answerTooLong" });
    machine.apply(read(4));
    expect(machine.apply(read(4)).result).toMatchObject({ ok: true });
    expect(machine.restored()).toEqual(machine.state);
  });

  test("is in a snapshot, but not in one from before there were sessions", () => {
    const machine = new Machine();
    const client = machine.openSession();
    machine.apply(request(client, 1, put("key", "a")));
    expect(machine.restored()).toEqual(machine.state);
    const earlier = once.fromChunks(storeMachine.toChunks(machine.state.machine));
    expect(earlier).toEqual({ ...once.initial, machine: machine.state.machine });
    const [{ lineage }, ...rest] = once.toChunks(machine.state) as [{ lineage: string }, ...Plain[]];
    expect(once.fromChunks([{ lineage }, ...rest])).toEqual(machine.state);
  });

  test("of a cluster does not exist in another that was created from its data, whatever the index", () => {
    const machine = new Machine();
    const client = machine.openSession();
    machine.apply(request(client, 1, put("key", "a")));
    const other = new Machine(once.fromChunks(storeMachine.toChunks(machine.state.machine)));
    const own = other.openSession("00000000000000bb");
    expect(own).not.toBe(client);
    expect(other.apply(request(client, 1, put("key", "a"))).result).toMatchObject({ error: "sessionExpired" });
  });

  test("does not affect the checksum over keys", () => {
    const [through, plainly] = [new Machine(), new Machine()];
    const client = through.openSession();
    for (let sequence = 1; sequence <= 20; sequence++) {
      through.apply(request(client, sequence, put(`key${sequence % 7}`, `${sequence}`)));
      through.apply(request(client, sequence, put(`key${sequence % 7}`, `${sequence}`)));
      plainly.apply(put(`key${sequence % 7}`, `${sequence}`));
    }
    expect(hashKv(through.state.machine, 0)).toEqual(hashKv(plainly.state.machine, 0));
  });
});

describe("invalid commands", () => {
  test.each<[string, Plain]>([
    ["a session without a nonce", { type: "sessionOpen" }],
    ["limits that are none", { type: "sessionOpen", nonce: NONCE, limits: { now: 1, sessionsMax: -1, bytesMax: 1 } }],
    ["an invalid nonce", { type: "sessionOpen", nonce: "AA" }],
    ["a request without a client", { ...request("x", 1, put("key", "a")), client: 1 }],
    ["a request that acknowledges itself", request("x", 1, put("key", "a"), 2)],
    ["a request with too many in progress", request("x", UNDER_WAY_MAX, put("key", "a"), 0)],
    ["a negative number", request("x", -1, put("key", "a"))],
    ["a request for nothing", { ...request("x", 1, put("key", "a")), command: null }],
    ["a request for half a put", { ...request("x", 1, put("key", "a")), command: { type: "put", key: "a" } }],
    ["a request in a request", { ...request("x", 1, put("key", "a")), command: request("x", 1, put("key", "a")) }],
    ["a command that is not a client's", request("x", 1, { type: "lessor", term: 1 })],
  ])("%s", (_, value) => {
    expect(once.isCommand(value)).toBe(false);
  });

  test("ids of clients are distinguished from other texts", () => {
    expect([`${NONCE}-1`, `${NONCE}-9007199254740991`].map(isClientId)).toEqual([true, true]);
    for (const text of [
      "",
      NONCE,
      `${NONCE}-`,
      `${NONCE}-0`,
      `${NONCE}-01`,
      `${NONCE}-1-1`,
      "x-1",
      `${NONCE}-9999999999999999`,
    ])
      expect(isClientId(text)).toBe(false);
  });

  test("a snapshot with incomplete limits for sessions is refused", () => {
    const [, ...rest] = once.toChunks(once.initial);
    expect(() => once.fromChunks([{ lineage: null, room: { bytesMax: 1 } }, ...rest])).toThrow("room");
  });

  test("a snapshot with an invalid lineage is refused", () => {
    const [, ...rest] = once.toChunks(once.initial);
    expect(() => once.fromChunks([{ lineage: "none" }, ...rest])).toThrow("lineage");
    expect(() => once.fromChunks([{ lineage: null }])).toThrow();
  });
});

/** A client's action: it opens a session, sends its next request, or repeats an earlier one. */
type Act =
  | { readonly type: "open" | "next" | "restore"; readonly who: number }
  | { readonly type: "again"; readonly who: number; readonly back: number };

const who = fc.nat(3);
const acts: fc.Arbitrary<readonly Act[]> = fc.array(
  fc.oneof(
    { weight: 1, arbitrary: fc.record({ type: fc.constantFrom("open", "restore"), who }) },
    { weight: 6, arbitrary: fc.record({ type: fc.constant("next"), who }) },
    { weight: 6, arbitrary: fc.record({ type: fc.constant("again"), who, back: fc.nat(4) }) },
  ),
  { minLength: 20, maxLength: 80, size: "max" },
);

type Sent = { readonly command: ClientCommand; readonly key: string; readonly first: StoreResult };

test("each request is carried out once, and no answer changes, for any repetitions and restores", async () => {
  await fc.assert(
    fc.property(acts, (sequence) => {
      const machine = new Machine();
      const clients = new Map<number, { readonly id: string; readonly sent: Sent[] }>();
      const all: Sent[] = [];
      for (const act of sequence) {
        const client = clients.get(act.who);
        if (act.type === "restore") machine.state = machine.restored();
        else if (act.type === "open" || client === undefined) {
          clients.set(act.who, { id: machine.openSession(`00000000000000${act.who}a`), sent: [] });
        } else if (act.type === "next") {
          const number = client.sent.length;
          const key = `${client.id}/${number}`;
          // Everything except the last three is acknowledged.
          const command = request(client.id, number, put(key, "a"), Math.max(0, number - 3));
          const sent = { command, key, first: machine.apply(command).result };
          expect(sent.first.ok).toBe(true);
          client.sent.push(sent);
          all.push(sent);
        } else if (act.type === "again") {
          const sent = client.sent.at(-1 - act.back);
          if (sent === undefined) continue;
          const { result, applied } = machine.apply(sent.command);
          expect(applied).toBeNull();
          if (act.back <= 3) expect(result).toEqual(sent.first);
          else expect(result).toMatchObject({ ok: false, error: "answerAcknowledged" });
        }
      }
      for (const { key } of all) expect(machine.versionOf(key)).toBe(1);
    }),
    { numRuns: 300 },
  );
});
