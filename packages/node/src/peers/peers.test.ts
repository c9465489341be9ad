import { connect } from "node:net";
import { nodeId } from "@quorate/core";
import type { NodeId } from "@quorate/core";
import { afterEach, expect, onTestFinished, test } from "vitest";
import {
  SOON_MS,
  acquaint,
  closeAll,
  isConnected,
  openImpostor,
  openMember,
  until,
  urlOf,
  warnings,
} from "./fixture.ts";
import { frameOf } from "./frames.ts";
import { askAt } from "./index.ts";
import { PREFACE, refusal } from "./handshake.ts";

afterEach(closeAll);

const quiet = { debug: () => undefined, info: () => undefined, warn: () => undefined };

test("messages arrive unchanged, in the order of one connection", async () => {
  const [a, b] = [await openMember("a"), await openMember("b")];
  acquaint(a, b);
  const messages = Array.from({ length: 500 }, (_, index) => ({
    index,
    text: "\ud800\xff",
    bytes: new Uint8Array(index),
  }));
  for (const message of messages) expect(a.peers.send(b.id, message)).toBe(true);
  expect(b.peers.send(a.id, null)).toBe(true);
  await until(() => b.got.length === 500 && a.got.length === 1);
  expect(b.got).toStrictEqual(messages.map((message) => ({ from: a.id, message })));
});

test("a member knows the features of the others while they are connected, and earlier versions have none", async () => {
  const [a, b] = [await openMember("a"), await openMember("b", { features: ["pages"] })];
  acquaint(a, b);
  a.peers.setPeer(nodeId("c"), [await openImpostor(() => undefined)]);
  await until(() => a.peers.status().every((peer) => peer.isConnected) && isConnected(b, a));
  await until(() => a.peers.hasFeature(b.id, "pages"));
  expect(a.peers.hasFeature(b.id, "others")).toBe(false);
  expect(a.peers.hasFeature(nodeId("c"), "pages")).toBe(false);
  expect(b.peers.hasFeature(a.id, "pages")).toBe(false);
  a.peers.send(b.id, new Uint8Array(1_000_000));
  await until(() => b.got.length === 1);
  expect(a.peers.hasFeature(b.id, "pages")).toBe(true);
  await b.peers.close();
  await until(() => !isConnected(a, b));
  expect(a.peers.hasFeature(b.id, "pages")).toBe(false);
  expect(["b", "c", "unknown"].map((id) => a.peers.hadFeature(nodeId(id), "pages"))).toEqual([true, false, false]);
});

test("a peer has a feature only if both connections say so, since a restart may have changed its version in between", async () => {
  const a = await openMember("a");
  const b = nodeId("b");
  const accepted: (readonly string[])[] = [];
  let received = 0;
  const url = await openImpostor((socket) => {
    // The process behind the second connection is of an earlier version.
    const features = accepted.length === 0 ? ["pages"] : [];
    accepted.push(features);
    socket.write(Buffer.concat([PREFACE, frameOf("accept", { version: 1, features })]));
    socket.on("data", ({ length }) => (received += length));
  }, null);
  a.peers.setPeer(b, [url]);
  await until(() => a.peers.hadFeature(b, "pages"));
  const long = new Uint8Array(1_000_000);
  a.peers.send(b, long);
  expect(a.peers.hasFeature(b, "pages")).toBe(false);
  await until(() => received > long.length);
  expect(accepted).toEqual([["pages"], []]);
  expect(a.peers.status()).toMatchObject([{ isConnected: true }]);
  expect(a.peers.hasFeature(b, "pages")).toBe(false);
});

test("nothing is sent to an unknown peer", async () => {
  const a = await openMember("a");
  expect(a.peers.send(nodeId("nobody"), 1)).toBe(false);
  await expect(a.peers.ask(nodeId("nobody"), 1, 100)).rejects.toMatchObject({ code: "unknownPeer" });
});

test("questions are answered, to members by name and to others without", async () => {
  const [a, b] = [await openMember("a"), await openMember("b")];
  acquaint(a, b);
  expect(await a.peers.ask(b.id, { q: 1 }, SOON_MS)).toStrictEqual({ from: "a", question: { q: 1 } });
  expect(await a.peers.ask({ urls: [b.url] }, "who?", SOON_MS)).toStrictEqual({ from: null, question: "who?" });
  const joining = { urls: [urlOf(1), b.url], tls: null, log: quiet };
  expect(await askAt(joining, "who?", 5_000)).toStrictEqual({ from: null, question: "who?" });
});

test("many questions at once get each its own answer", async () => {
  const [a, b] = [await openMember("a"), await openMember("b")];
  acquaint(a, b);
  const large = "x".repeat(100_000);
  const questions = Array.from({ length: 200 }, (_, index) => (index % 50 === 0 ? `${large}${index}` : index));
  const answers = await Promise.all(questions.map((question) => a.peers.ask(b.id, question, SOON_MS)));
  expect(answers).toStrictEqual(questions.map((question) => ({ from: "a", question })));
});

test("a refusal contains the reason", async () => {
  const a = await openMember("a");
  const b = await openMember("b", { onAsk: () => Promise.reject(new Error("this member does not lead")) });
  acquaint(a, b);
  await expect(a.peers.ask(b.id, 1, SOON_MS)).rejects.toMatchObject({
    code: "refused",
    message: "this member does not lead",
  });
});

test("a missing answer is a timeout, and a late answer has no effect", async () => {
  const late: (() => void)[] = [];
  const a = await openMember("a");
  const b = await openMember("b", {
    onAsk: (_, question) =>
      question === "quick" ? Promise.resolve("quick") : new Promise((resolve) => late.push(() => resolve("late"))),
  });
  acquaint(a, b);
  await until(() => a.peers.status().every((status) => status.isConnected));
  await expect(a.peers.ask(b.id, "slow", 100)).rejects.toMatchObject({ code: "timeout" });
  await until(() => late.length > 0);
  for (const answer of late) answer();
  expect(late).toHaveLength(1);
  expect(await a.peers.ask(b.id, "quick", SOON_MS)).toBe("quick");
});

test("a question whose connection breaks is closed, and one that never left is unreachable", async () => {
  let isAsked = false;
  const [a, b] = [
    await openMember("a"),
    await openMember("b", {
      onAsk: () => {
        isAsked = true;
        return new Promise(() => undefined);
      },
    }),
  ];
  acquaint(a, b);
  const asked = a.peers.ask(b.id, 1, SOON_MS);
  const rejected = expect(asked).rejects.toMatchObject({ code: "closed" });
  await until(() => isAsked);
  await b.peers.close();
  await rejected;
  await expect(a.peers.ask(b.id, 2, SOON_MS)).rejects.toMatchObject({ code: "unreachable" });
  await expect(a.peers.ask({ urls: [b.url] }, 2, SOON_MS)).rejects.toMatchObject({ code: "unreachable" });
});

test("addresses are tried in turn, and may change", async () => {
  const [a, b] = [await openMember("a"), await openMember("b")];
  b.peers.setPeer(a.id, [a.url]);
  a.peers.setPeer(b.id, [urlOf(1)]);
  a.peers.setPeer(b.id, [urlOf(1), "nonsense", b.url]);
  await until(() => isConnected(a, b));
  expect(warnings(a).some((line) => line.includes("is not a peer's address"))).toBe(true);
  a.peers.send(b.id, 1);
  await until(() => b.got.length === 1);
});

test("a connection stays when its peer gets other addresses, which are tried once it breaks", async () => {
  const [a, b, c] = [await openMember("a"), await openMember("b"), await openMember("b")];
  acquaint(a, b);
  c.peers.setPeer(a.id, [a.url]);
  await until(() => isConnected(a, b));
  a.peers.send(b.id, 1);
  a.peers.setPeer(b.id, [c.url]);
  expect(isConnected(a, b)).toBe(true);
  await until(() => b.got.length === 1);
  await b.peers.close();
  await until(() => a.peers.send(b.id, 2) && c.got.length > 0);
});

test("a removed member is told so when it connects, an unknown one is not", async () => {
  const told: string[] = [];
  const onRemoved = (by: NodeId, applied: number) => void told.push(`${by} ${applied}`);
  const a = await openMember("a", { removedBy: (node) => (node === "b" ? 42 : null) });
  const b = await openMember("b", { onRemoved });
  const c = await openMember("c", { onRemoved });
  for (const member of [b, c]) member.peers.setPeer(a.id, [a.url]);
  await expect(b.peers.ask(a.id, 1, SOON_MS)).rejects.toMatchObject({
    code: "removed",
    message: expect.stringContaining("turned away: b was removed from the cluster"),
  });
  await expect(c.peers.ask(a.id, 1, SOON_MS)).rejects.toMatchObject({ code: "notMember" });
  expect(new Set(told)).toEqual(new Set(["a 42"]));
  expect(warnings(a).some((line) => line.includes("b was removed from the cluster"))).toBe(true);
});

test.each([
  ["another cluster", { clusterId: "c2", member: nodeId("a"), applied: 42 }],
  ["another member", { clusterId: "c1", member: nodeId("b"), applied: 42 }],
])("a removal of %s does not apply to this member", async (_, removal) => {
  const told: NodeId[] = [];
  const a = await openMember("a", { onRemoved: (by) => void told.push(by) });
  const url = await openImpostor((socket) => socket.end(refusal({ code: "removed", reason: "gone", removal })), null);
  a.peers.setPeer(nodeId("b"), [url]);
  await expect(a.peers.ask(nodeId("b"), 1, SOON_MS)).rejects.toMatchObject({ code: "removed" });
  expect(told).toEqual([]);
});

test("a removed peer neither receives nor sends anything, and can be added again", async () => {
  const [a, b] = [await openMember("a"), await openMember("b")];
  acquaint(a, b);
  await until(() => isConnected(a, b) && isConnected(b, a));
  a.peers.removePeer(b.id);
  expect(a.peers.send(b.id, 1)).toBe(false);
  await until(() => warnings(b).some((line) => line.includes("is not a member here")));
  expect(isConnected(b, a)).toBe(false);
  a.peers.setPeer(b.id, [b.url]);
  await until(() => isConnected(a, b) && isConnected(b, a));
});

test.each([
  ["cluster", { clusterId: "c2" }, "b", "clusterMismatch", "cluster id mismatch"],
  ["member", {}, "c", "wrongMember", "this is the member c, not b"],
])("the wrong %s is refused on both sides, and logged once", async (_, options, name, code, text) => {
  const a = await openMember("a");
  const b = await openMember(name, options);
  b.peers.setPeer(a.id, [a.url]);
  a.peers.setPeer(nodeId("b"), [b.url]);
  await expect(a.peers.ask(nodeId("b"), 1, SOON_MS)).rejects.toMatchObject({ code });
  await until(() => {
    a.peers.send(nodeId("b"), 1);
    return (a.peers.status()[0]?.droppedMessages ?? 0) > 3;
  });
  for (const member of [a, b]) {
    // Two lines at most: one as the connecting side, one as the listening side.
    const about = warnings(member).filter((line) => line.includes(text));
    expect(about.length).toBeGreaterThan(0);
    expect(new Set(about.map((line) => line.slice(0, 20))).size).toBe(about.length);
  }
  expect(b.got).toHaveLength(0);
});

test("a full queue drops the newest messages, and other queues work", async () => {
  const limits = { queueMax: 200_000, pingMs: SOON_MS };
  const a = await openMember("a", { limits });
  // With shorter times than a's, they would close its connections as silent, and a message could be lost.
  const [b, c] = [await openMember("b", { limits }), await openMember("c", { limits })];
  // A peer that accepts the connection, and then reads nothing.
  const stuck = await openImpostor((socket) => socket.pause());
  acquaint(a, b, c);
  const d = nodeId("d");
  a.peers.setPeer(d, [stuck]);
  await until(() => a.peers.status().every((status) => status.isConnected));
  let refused = 0;
  for (let i = 0; i < 5_000; i++) {
    if (!a.peers.send(d, "x".repeat(10_000))) refused += 1;
    if (i % 100 === 0) await new Promise((resolve) => setImmediate(resolve));
  }
  const status = a.peers.status().find(({ peer }) => peer === d);
  expect(refused).toBeGreaterThan(0);
  expect(status?.droppedMessages).toBe(refused);
  expect(status?.queuedBytes).toBeLessThanOrEqual(limits.queueMax);
  for (const other of [b, c]) expect(a.peers.send(other.id, "flows")).toBe(true);
  await until(() => b.got.length === 1 && c.got.length === 1);
});

test("the connection to a silent peer is closed on both sides", async () => {
  const silent = await openImpostor((socket) => socket.resume());
  const a = await openMember("a", { limits: { missedPingsMax: 3, pingMs: 10 } });
  a.peers.setPeer(nodeId("b"), [silent]);
  await until(() => warnings(a).some((line) => line.includes("no answer to 3 pings")));
  const socket = connect({ host: "127.0.0.1", port: a.port });
  const hello = { type: "member", clusterId: "c1", from: "b", to: "a", channel: "prompt" };
  socket.write(Buffer.concat([PREFACE, frameOf("hello", hello)]));
  await new Promise((resolve) => socket.on("close", resolve).resume());
  expect(warnings(a).some((line) => line.includes("no answer to 4 pings"))).toBe(true);
});

test("a member that receives a long frame shows that it is alive, though no ping gets through", async () => {
  const a = await openMember("a", { limits: { pingMs: 10, missedPingsMax: 100_000 } });
  a.peers.setPeer(nodeId("b"), []);
  const socket = connect({ host: "127.0.0.1", port: a.port });
  onTestFinished(() => void socket.destroy());
  const hello = { type: "member", clusterId: "c1", from: "b", to: "a", channel: "bulk" };
  const long = frameOf("message", "m".repeat(100_000));
  let [received, sent] = [Buffer.alloc(0), 0];
  socket.on("data", (piece: Buffer) => (received = Buffer.concat([received, piece])));
  socket.write(Buffer.concat([PREFACE, frameOf("hello", hello)]));
  await until(() => {
    socket.write(long.subarray(sent, ++sent));
    return received.includes(frameOf("pong", true));
  });
  socket.write(long.subarray(sent));
  await until(() => a.got.length === 1);
});

test("the round trip is measured, and bytes are counted", async () => {
  const begun = performance.now();
  const [a, b] = [await openMember("a"), await openMember("b")];
  acquaint(a, b);
  await until(() => a.peers.status()[0]?.rttMs !== null);
  a.peers.send(b.id, "x".repeat(10_000));
  await until(() => b.got.length === 1);
  const status = a.peers.status()[0];
  expect(status?.sentBytes).toBeGreaterThan(10_000);
  expect(status?.receivedBytes).toBeGreaterThan(0);
  expect(status?.rttMs).toBeLessThan(performance.now() - begun);
});

test("a message or question that is too long is not sent", async () => {
  const [a, b] = [await openMember("a", { limits: { frameMax: 10_000 } }), await openMember("b")];
  acquaint(a, b);
  await until(() => isConnected(a, b));
  expect(a.peers.send(b.id, "x".repeat(10_000))).toBe(false);
  await expect(a.peers.ask(b.id, "x".repeat(10_000), 1_000)).rejects.toMatchObject({ code: "tooLarge" });
  expect(await a.peers.ask(b.id, 1, SOON_MS)).toStrictEqual({ from: "a", question: 1 });
});

test("an answer that is too long is a refusal", async () => {
  const a = await openMember("a");
  const b = await openMember("b", {
    limits: { frameMax: 10_000 },
    onAsk: () => Promise.resolve("x".repeat(10_000)),
  });
  acquaint(a, b);
  await expect(a.peers.ask(b.id, 1, SOON_MS)).rejects.toMatchObject({ code: "refused" });
});

test("an address in use is named in the error", async () => {
  const a = await openMember("a");
  await expect(openMember("b", { port: a.port })).rejects.toThrow(`127.0.0.1:${a.port}: listen EADDRINUSE`);
});

test("after closing, nothing stays open, and nothing can be asked or sent", async () => {
  const [a, b] = [await openMember("a"), await openMember("b", { onAsk: () => new Promise(() => undefined) })];
  acquaint(a, b);
  await until(() => isConnected(a, b) && isConnected(b, a));
  const pending = [a.peers.ask(b.id, 1, 60_000), a.peers.ask({ urls: [b.url] }, 1, 60_000)].map((asked) =>
    expect(asked).rejects.toMatchObject({ code: "stopped" }),
  );
  await a.peers.close();
  await Promise.all(pending);
  await b.peers.close();
  await expect(a.peers.ask(b.id, 1, 100)).rejects.toMatchObject({ code: "stopped" });
  expect(a.peers.send(b.id, 1)).toBe(false);
  await until(() => !process.getActiveResourcesInfo().some((name) => name.startsWith("TCP")));
});
