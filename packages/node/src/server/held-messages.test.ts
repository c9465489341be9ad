import { nodeId } from "@quorate/core";
import { expect, test } from "vitest";
import { FakeClock } from "../shell/fake-clock.ts";
import { HeldMessages } from "./held-messages.ts";

const [leader, other] = [nodeId("leader"), nodeId("other")];
const KIB = 1024;
const LIMIT = 1024 * KIB;

/** A member that is far behind. Its messages are named by letters: entries, a heartbeat in order with them, and a vote. */
function farBehind() {
  const clock = new FakeClock();
  const backlog = { doneBytes: 0, waitingBytes: LIMIT };
  const seen = { delivered: "", dropped: [] as string[], held: 0 };
  const held = new HeldMessages<string>({
    bringsWork: (message) => message.length > 1,
    isInOrder: (message) => message === "h",
    bytesOf: (message) => message.length,
    backlog,
    bytesMax: () => LIMIT,
    electionMs: 1_000,
    clock,
    leader: () => leader,
    deliver: (_, message) => (seen.delivered += message[0]),
    onHeld: () => (seen.held += 1),
    onDropped: (from) => seen.dropped.push(from),
  });
  /** Each digit is a message with 128 KiB of entries. */
  const send = (names: string, from = leader) => {
    for (const name of names) held.receive(from, /\d/.test(name) ? name.padEnd(128 * KIB) : name);
  };
  /** The leader's votes show that it runs. */
  const pass = (ms: number) => {
    for (let left = ms; left > 0; left -= 50) {
      clock.advance(50);
      send("v");
      seen.delivered = seen.delivered.slice(0, -1);
      held.release();
    }
  };
  return { clock, backlog, seen, held, send, pass };
}

test("nothing waits below the limit", () => {
  const { backlog, seen, send } = farBehind();
  backlog.waitingBytes = LIMIT - 1;
  send("1h2v3");
  expect(seen).toEqual({ delivered: "1h2v3", dropped: [], held: 0 });
});

test("entries wait with what has to stay in order with them, and neither other messages nor other senders do", () => {
  const { backlog, seen, held, send } = farBehind();
  send("h12hv3");
  send("h", other);
  expect(seen.delivered).toBe("h1vh");
  backlog.waitingBytes = 0;
  send("4");
  held.release();
  expect(seen).toEqual({ delivered: "h1vh2h34", dropped: [], held: 4 });
});

test("a member takes three quarters of what it applies, and earlier work does not count", () => {
  const { backlog, seen, held, send } = farBehind();
  Object.assign(backlog, { doneBytes: 100 * LIMIT, waitingBytes: 0 });
  held.release();
  backlog.waitingBytes = LIMIT;
  send("12345678");
  for (const expected of ["1", "12", "123", "1234", "1234"]) {
    backlog.doneBytes += 128 * KIB;
    held.release();
    expect(seen.delivered).toBe(expected);
  }
});

test("what it has taken ahead is forgotten once it has caught up", () => {
  const { backlog, seen, held, send } = farBehind();
  send("1");
  backlog.waitingBytes = 0;
  held.release();
  backlog.waitingBytes = LIMIT;
  send("23");
  expect(seen.delivered).toBe("12");
});

test("during a long command, messages come four times in an election timeout, up to half of the limit", () => {
  const { backlog, seen, send, pass } = farBehind();
  send("12345678");
  pass(200);
  expect(seen.delivered).toBe("1");
  pass(300);
  expect(seen.delivered).toBe("123");
  pass(10_000);
  expect(seen).toMatchObject({ delivered: "12345", dropped: [] });
  // From then on, as much as it applies.
  backlog.doneBytes += 256 * KIB;
  pass(10_000);
  expect(seen.delivered).toBe("1234567");
});

test("held messages come in portions, and their sender hears of a gap after the last one", () => {
  const { backlog, seen, held, send } = farBehind();
  send("0123456789");
  backlog.waitingBytes = 0;
  held.release();
  expect(seen.delivered).toBe("012");
  // It would have room.
  send("9");
  held.release();
  expect(seen).toMatchObject({ delivered: "0123456", dropped: [] });
  held.release();
  send("9");
  expect(seen).toMatchObject({ delivered: "0123456789", dropped: [leader] });
});

test("the messages of a leader that has fallen silent are dropped, since they would put off the election", () => {
  const { clock, backlog, seen, held, send } = farBehind();
  send("123");
  clock.advance(500);
  backlog.waitingBytes = 0;
  held.release();
  expect(seen).toMatchObject({ delivered: "1", dropped: [leader] });
});

test("those of another member are kept: a backup that sends a snapshot is silent until it gets an answer", () => {
  const { clock, backlog, seen, held, send } = farBehind();
  send("123", other);
  clock.advance(5_000);
  backlog.waitingBytes = 0;
  held.release();
  expect(seen).toMatchObject({ delivered: "123", dropped: [] });
});

test("for ten election timeouts after a change of the leader, the limit is three times as high", () => {
  const { clock, backlog, seen, held, send } = farBehind();
  held.onLeaderChange();
  clock.advance(9_999);
  backlog.waitingBytes = 3 * LIMIT - 1;
  send("12");
  expect(seen.held).toBe(0);
  backlog.waitingBytes = 3 * LIMIT;
  send("3");
  expect(seen.held).toBe(1);
  clock.advance(1);
  backlog.waitingBytes = LIMIT;
  send("45");
  expect(seen.delivered).toBe("123");
});
