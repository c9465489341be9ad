/** The second connection, for long messages. */

import { afterEach, expect, onTestFinished, test, vi } from "vitest";
import type { Plain } from "@quorate/core";
import { forwardTo } from "../server/forwarding.ts";
import { acquaint, closeAll, openMember, SOON_MS, until } from "./fixture.ts";

afterEach(closeAll);

test("a large message uses another connection than small ones, and arrives complete", async () => {
  const [a, b] = [await openMember("a"), await openMember("b")];
  acquaint(a, b);
  await a.betweenConnections();
  const chunk = new Uint8Array(3_000_000).map((_, index) => index % 251);
  a.peers.send(b.id, { chunk });
  a.peers.send(b.id, "heartbeat");
  await until(() => b.got.length === 2);
  // The small one need not wait for the large one's connection.
  expect(b.got[0]?.message).toBe("heartbeat");
  expect(Buffer.compare(Buffer.from(chunk), bytesIn(b.got[1]?.message))).toBe(0);
});

test("both sides know of a long message's way, also of the one that makes the connection", async () => {
  // No ping comes by itself.
  const limits = { pingMs: 1_000_000 };
  const [a, b] = [await openMember("a", { limits }), await openMember("b", { limits })];
  acquaint(a, b);
  await a.betweenConnections();
  for (const [at, bytes] of [3_000_000, 30_000].entries()) {
    a.peers.send(b.id, new Uint8Array(bytes));
    await a.peers.arrived(b.id);
    expect(b.got).toHaveLength(at + 1);
  }
  expect(b.peers.receivingMs()).toBeGreaterThan(0);
});

test("the first long messages are not dropped while their connection is being made", async () => {
  const limits = { pingMs: SOON_MS };
  const [a, b] = [await openMember("a", { limits }), await openMember("b", { limits })];
  acquaint(a, b);
  await a.betweenConnections();
  for (let at = 0; at < 20; at++) expect(a.peers.send(b.id, new Uint8Array(250_000), true)).toBe(true);
  await until(() => b.got.length === 20);
});

test("short messages of a bulk transfer use that connection too", async () => {
  const limits = { pingMs: SOON_MS };
  const [a, b] = [await openMember("a", { limits }), await openMember("b", { limits })];
  acquaint(a, b);
  await a.betweenConnections();
  a.peers.send(b.id, "chunk", true, true);
  a.peers.send(b.id, "heartbeat");
  await until(() => b.got.length === 2);
  expect(b.got.map(({ message }) => message)).toEqual(["heartbeat", "chunk"]);
});

test("a heartbeat overtakes many short entries and forwarded commands, also before any long message", async () => {
  const limits = { pingMs: SOON_MS };
  const order: Plain[] = [];
  const onMessage = (_: unknown, message: Plain) => void order.push(message);
  const onAsk = (_: unknown, question: Plain) =>
    Promise.resolve(order.push(question)).then(() => ({ type: "applied" }));
  const [a, b] = [
    await openMember("a", { limits }),
    await openMember("b", { limits, features: ["any"], onMessage, onAsk }),
  ];
  acquaint(a, b);
  await until(() => a.peers.hasFeature(b.id, "any"));
  const value = "v".repeat(50_000);
  const verdicts = Array.from({ length: 300 }, () => {
    a.peers.send(b.id, value, true);
    return forwardTo(a.peers, b.id, [value as never], SOON_MS);
  });
  a.peers.send(b.id, "heartbeat");
  await Promise.all(verdicts);
  await until(() => order.length === 601);
  expect(order.indexOf("heartbeat")).toBeLessThan(300);
});

test("messages that take long to read are read in several turns", async () => {
  const now = performance.now.bind(performance);
  let [count, inTurn, most] = [0, 0, 0];
  const clock = vi.spyOn(performance, "now").mockImplementation(() => now() + 5 * count);
  onTestFinished(() => clock.mockRestore());
  const onMessage = (): void => {
    if (inTurn === 0) setImmediate(() => (inTurn = 0));
    count += 1;
    inTurn += 1;
    most = Math.max(most, inTurn);
  };
  const limits = { pingMs: SOON_MS };
  const [a, b] = [await openMember("a", { limits }), await openMember("b", { onMessage, limits })];
  acquaint(a, b);
  // Node reads 64 KiB at once, so each piece completes at most one of these.
  const long = new Uint8Array(66_000);
  a.peers.send(b.id, long);
  // The connection for long messages is there.
  await until(() => count === 1);
  for (let at = 1; at < 100; at++) expect(a.peers.send(b.id, long)).toBe(true);
  await until(() => count === 100);
  // Node may have kept a piece from the last turn.
  expect(most).toBeLessThanOrEqual(2);
});

test.each(["is there", "is still to be made"])(
  "messages keep their order if the connection for long ones %s",
  async (when) => {
    const limits = { pingMs: SOON_MS, orderWaitMs: SOON_MS };
    const [a, b] = [await openMember("a", { limits }), await openMember("b", { limits })];
    acquaint(a, b);
    const long = new Uint8Array(3_000_000);
    await a.betweenConnections();
    a.peers.send(b.id, when === "is there" ? long : "short");
    if (when === "is there") await until(() => b.got.length === 1);
    for (const message of ["entry 1", long, "entry 2", long, "entry 3"]) a.peers.send(b.id, message, true);
    a.peers.send(b.id, "heartbeat");
    await until(() => b.got.length === 7);
    const short = b.got.slice(1).map(({ message }) => (typeof message === "string" ? message : "long"));
    expect(short.filter((message) => message !== "heartbeat")).toEqual([
      "entry 1",
      "long",
      "entry 2",
      "long",
      "entry 3",
    ]);
    expect(short.indexOf("heartbeat")).toBeLessThan(5);
  },
);

test("short messages don't wait for long until that connection is made, since they may be heartbeats", async () => {
  const [a, b] = [
    await openMember("a", { limits: { pingMs: SOON_MS, orderWaitMs: SOON_MS } }),
    await openMember("b", { limits: { pingMs: SOON_MS, orderWaitMs: SOON_MS } }),
  ];
  acquaint(a, b);
  await a.betweenConnections();
  a.peers.send(b.id, new Uint8Array(3_000_000), true);
  const later = vi.spyOn(performance, "now").mockReturnValue(performance.now() + SOON_MS);
  a.peers.send(b.id, "heartbeat", true);
  later.mockRestore();
  await until(() => b.got.length === 2);
  expect(b.got[0]?.message).toBe("heartbeat");
});

function bytesIn(message: unknown): Buffer {
  if (typeof message === "object" && message !== null && "chunk" in message && message.chunk instanceof Uint8Array) {
    return Buffer.from(message.chunk);
  }
  throw new Error("no chunk");
}
