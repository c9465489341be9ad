/** Connections to members that were away. */

import { once } from "node:events";
import { connect } from "node:net";
import { nodeId } from "@quorate/core";
import { afterEach, expect, test } from "vitest";
import { SOON_MS, acquaint, closeAll, isConnected, openImpostor, openMember, until, warnings } from "./fixture.ts";

afterEach(closeAll);

test("a restarted peer is connected again, and its absence is logged once", async () => {
  const a = await openMember("a");
  const b = await openMember("b");
  acquaint(a, b);
  await until(() => isConnected(a, b));
  await b.peers.close();
  await until(() => !isConnected(a, b) && warnings(a).some((line) => line.includes("ECONNREFUSED")));
  const before = a.peers.status()[0]?.droppedMessages ?? 0;
  await until(() => {
    // Messages that wait for a failing attempt are dropped.
    a.peers.send(b.id, "stale");
    return (a.peers.status()[0]?.droppedMessages ?? 0) > before + 3;
  });
  expect(warnings(a).filter((line) => line.includes("ECONNREFUSED"))).toHaveLength(1);
  const again = await openMember("b", { port: b.port });
  acquaint(a, again);
  await until(() => isConnected(a, again) && isConnected(again, a));
  a.peers.send(b.id, "fresh");
  await until(() => again.got.some(({ message }) => message === "fresh"));
  expect(a.changes.filter(({ isConnected: is }) => is)).toHaveLength(2);
});

test("a peer that comes back is connected at once, without waiting for the next attempt", async () => {
  const b = await openMember("b");
  await b.peers.close();
  const a = await openMember("a", { limits: { backoffMinMs: 10 * SOON_MS, backoffMaxMs: 10 * SOON_MS } });
  a.peers.setPeer(b.id, [b.url]);
  const long = new Uint8Array(1_000_000);
  a.peers.send(b.id, long);
  await until(() => warnings(a).length === 1 && a.peers.status()[0]?.droppedMessages === 1);
  const again = await openMember("b", { port: b.port });
  again.peers.setPeer(a.id, [a.url]);
  await until(() => isConnected(a, again));
  a.peers.send(b.id, long);
  await until(() => again.got.length === 1);
});

test("the wait between attempts stops growing at its limit", async () => {
  const a = await openMember("a", { limits: { backoffMinMs: 1, backoffMaxMs: 2 } });
  let attempts = 0;
  const url = await openImpostor((socket) => {
    attempts += 1;
    socket.destroy();
  }, null);
  a.peers.setPeer(nodeId("b"), [url]);
  // If the wait doubled each time, so many attempts would take days.
  await expect.poll(() => attempts, { timeout: SOON_MS }).toBeGreaterThan(30);
});

test("a peer that connects again and again, and can't be reached, is not tried each time", async () => {
  const a = await openMember("a", { limits: { backoffMinMs: 10 * SOON_MS, backoffMaxMs: 10 * SOON_MS } });
  const b = await openMember("b");
  let attempts = 0;
  const url = await openImpostor((socket) => {
    attempts += 1;
    socket.destroy();
  }, null);
  a.peers.setPeer(b.id, [url]);
  for (let time = 0; time < 5; time++) {
    // The attempt has failed, and the next one waits.
    await expect(a.peers.ask(b.id, null, SOON_MS)).rejects.toMatchObject({ code: "unreachable" });
    b.peers.removePeer(a.id);
    b.peers.setPeer(a.id, [a.url]);
    await until(() => isConnected(b, a));
  }
  // Connections are accepted in their order, so all attempts were counted before this one.
  const own = connect(Number(new URL(url).port), "127.0.0.1");
  await once(own, "close");
  expect(attempts).toBe(3);
});

test("a member is told that messages may have been lost once others can arrive again", async () => {
  const losses: string[] = [];
  const a = await openMember("a", { onLoss: (peer) => void losses.push(peer) });
  const b = await openMember("b", { features: ["any"] });
  acquaint(a, b);
  // Both connections are open then, and each will report its own loss.
  await until(() => a.peers.hasFeature(b.id, "any"));
  await b.peers.close();
  await until(() => !isConnected(a, b));
  expect(losses).toEqual([]);
  const again = await openMember("b", { port: b.port });
  again.peers.setPeer(a.id, [a.url]);
  await until(() => losses.length >= 2);
  expect(losses).toEqual([b.id, b.id]);
});

test("a peer is reached at its last address, although more of them fail at once than calls fit on the stack", async () => {
  const a = await openMember("a");
  const b = await openMember("b");
  b.peers.setPeer(a.id, []);
  a.peers.setPeer(b.id, [...Array<string>(20_000).fill(b.url.replace("http:", "https:")), b.url]);
  await until(() => isConnected(a, b));
});

test("a loss is also reported if the peer has got other addresses since", async () => {
  const losses: string[] = [];
  const a = await openMember("a", { onLoss: (peer) => void losses.push(peer) });
  const b = await openMember("b", { features: ["any"] });
  b.peers.setPeer(a.id, []);
  a.peers.setPeer(b.id, []);
  a.peers.send(b.id, "lost");
  a.peers.setPeer(b.id, [b.url]);
  await until(() => a.peers.hasFeature(b.id, "any"));
  expect(losses).toEqual([b.id]);
});
