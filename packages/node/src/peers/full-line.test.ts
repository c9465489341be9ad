/** All but one of a member's connections with a peer are silent. The test is that peer, and has the clock. */

import { once } from "node:events";
import { connect } from "node:net";
import type { Socket } from "node:net";
import { nodeId } from "@quorate/core";
import { afterEach, expect, onTestFinished, test, vi } from "vitest";
import { closeAll, openImpostor, openMember, until, warnings } from "./fixture.ts";
import { frameOf } from "./frames.ts";
import { PREFACE } from "./handshake.ts";
import type { ChannelName } from "./handshake.ts";
import { peerLimits } from "./types.ts";

afterEach(async () => {
  await closeAll();
  vi.useRealTimers();
});

async function connected() {
  vi.useFakeTimers({ toFake: ["setInterval", "clearInterval", "performance"] });
  const [member, peer] = [await openMember("a", { limits: peerLimits }), nodeId("b")];
  const dialled: Socket[] = [];
  const accept = Buffer.concat([PREFACE, frameOf("accept", null)]);
  member.peers.setPeer(peer, [await openImpostor((socket) => dialled.push(socket), accept)]);
  const received = () => member.peers.status()[0]?.receivedBytes ?? 0;
  await until(() => received() === 2 * accept.length);
  const open = async (channel: ChannelName): Promise<Socket> => {
    const socket = connect(member.port, "127.0.0.1").on("error", () => undefined);
    onTestFinished(() => void socket.destroy());
    const hello = frameOf("hello", { type: "member", clusterId: "c1", from: peer, to: member.id, channel });
    socket.write(Buffer.concat([PREFACE, hello]));
    await once(socket, "data");
    return socket;
  };
  const [, bulk] = await Promise.all([open("prompt"), open("bulk")]);
  const pong = async (body: true | null): Promise<void> => {
    const before = received();
    dialled[1]?.write(frameOf("pong", body));
    await until(() => received() > before);
  };
  const send = async (): Promise<void> => {
    const before = member.got.length;
    bulk.write(frameOf("message", "data"));
    await until(() => member.got.length > before);
  };
  return { member, signs: { "answers pings": () => pong(null), "gets data": () => pong(true), "sends data": send } };
}

test.each([
  ["answers pings", 5, 5],
  ["gets data", 20, 20],
  ["sends data", 20, 20],
  ["gets data", 10, 12],
] as const)(
  "if the peer %s on one connection for %i s, the others end after %i pings",
  async (sign, seconds, pings) => {
    const { member, signs } = await connected();
    for (let at = 0; at < seconds; at++) {
      vi.advanceTimersByTime(peerLimits.pingMs);
      await signs[sign]();
    }
    vi.advanceTimersByTime(3 * peerLimits.pingMs);
    const missed = (start: string) => {
      const line = warnings(member).find((text) => text.startsWith(start));
      return Number(line?.match(/no answer to (\d+) pings/)?.[1]);
    };
    expect(missed("no connection to a peer")).toBe(pings);
    expect(missed("a connection from a peer")).toBeOneOf([pings, pings + 1]);
  },
);
