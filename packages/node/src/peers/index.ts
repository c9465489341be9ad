/**
 * The transport between members. Each member connects to every other, and sends over its own connections only: one for short
 * messages, so that heartbeats don't wait, and one for entries and long ones. README.md describes the frames.
 */

import type { NodeId, Plain } from "@quorate/core";
import type { TlsIdentity } from "../security/tls.ts";
import { Channel } from "./channel.ts";
import type { ChannelOptions } from "./channel-options.ts";
import { frameOf } from "./frames.ts";
import { FullLine } from "./full-line.ts";
import { MessageFrames } from "./message-frames.ts";
import { Listener } from "./listener.ts";
import { PeerError, peerLimits } from "./types.ts";
import type { PeerLimits, PeerLog, Peers, PeersOptions } from "./types.ts";
import type { ChannelName } from "./handshake.ts";

export { RateLimitedLog } from "./rate-limited-log.ts";
export { PeerError, peerLimits } from "./types.ts";
export type { PeerAddress, PeerLog, Peers, PeersOptions, PeerStatus } from "./types.ts";

type Peer = {
  readonly urls: readonly string[];
  readonly line: FullLine;
  readonly prompt: Channel;
  readonly bulk: Channel;
};

/** @throws Error (by rejection) if it can't listen on an address */
export async function openPeers(options: PeersOptions): Promise<Peers> {
  const limits: PeerLimits = { ...peerLimits, ...options.limits };
  const { self, clusterId, log } = options;
  const peers = new Map<NodeId, Peer>();
  const stopped = new AbortController();
  let tls = options.tls;
  let questions = 0;
  let isClosed = false;
  const listener = new Listener(
    options,
    limits,
    (node) => peers.get(node),
    (node) => {
      const channels = peers.get(node);
      channels?.prompt.onPeerUp();
      channels?.bulk.onPeerUp();
    },
  );
  const addresses = await listener.open();

  const optionsFor = (peer: NodeId, urls: readonly string[], line: FullLine, channel: ChannelName): ChannelOptions => ({
    hello: { type: "member", clusterId, from: self, to: peer, channel },
    urls,
    tls: () => tls,
    limits,
    line,
    log,
    introduction: options.introduction ?? null,
    isPeerReached: () => peers.get(peer)?.prompt.isOpen ?? false,
    onChange(isConnected) {
      if (channel !== "prompt") return;
      options.onPeerChange?.(peer, isConnected);
      // Before it is needed: a burst of short entries fills a slow line faster than a connection is made.
      if (isConnected) peers.get(peer)?.bulk.start();
    },
    onLoss() {
      options.onLoss?.(peer);
    },
    onRemoved(removal) {
      const isMeant = removal.clusterId === clusterId && removal.member === self;
      if (isMeant) options.onRemoved?.(peer, removal.applied);
    },
  });

  const messages = new MessageFrames(limits.bulkMin);

  const removePeer = (peer: NodeId): void => {
    const channels = peers.get(peer);
    peers.delete(peer);
    channels?.prompt.close(`${peer} was removed`);
    channels?.bulk.close(`${peer} was removed`);
    listener.drop(peer);
  };

  return {
    addresses,

    setPeer(peer, urls) {
      const known = peers.get(peer);
      if (isClosed || (known !== undefined && isSameList(known.urls, urls))) return;
      const line = known?.line ?? new FullLine(limits);
      // Incoming connections stay, since it is the same member at another address.
      const renewed = (name: ChannelName): Channel => {
        if (known?.[name].continueWith(urls) === true) return known[name];
        known?.[name].close(`${peer} has other addresses now`);
        return new Channel(optionsFor(peer, urls, line, name), known?.[name]);
      };
      const [prompt, bulk] = [renewed("prompt"), renewed("bulk")];
      peers.set(peer, { urls, line, prompt, bulk });
      prompt.start();
      if (prompt.isOpen) bulk.start();
    },

    removePeer,

    send(to, message, isInOrder = false, isBulk = false) {
      const channels = peers.get(to);
      if (channels === undefined) return false;
      const frame = messages.frameOf(message);
      if (frame.length > limits.frameMax) {
        log.warn({ peer: to, bytes: frame.length }, "a message is too long for a frame, and was dropped");
        return false;
      }
      const isOnBulk = isInOrder && channels.bulk.isInUse;
      const channel = isOnBulk ? channels.bulk : channelFor(channels, isBulk || frame.length >= limits.bulkMin);
      return channel.send(frame, isBulk);
    },

    async arrived(to) {
      const channels = peers.get(to);
      if (channels !== undefined) await Promise.all([channels.prompt.arrived(), channelFor(channels, true).arrived()]);
    },

    receivingMs: () => listener.receivingMs,

    hasFeature(peer, feature) {
      const channels = peers.get(peer);
      if (channels === undefined) return false;
      const { prompt, bulk } = channels;
      const has = (channel: Channel): boolean => channel.isOpen && channel.lastFeatures.includes(feature);
      // After a restart with an earlier version, the connection that still seems open may be that to the process before.
      return has(prompt) && (bulk.isBypassed || has(bulk));
    },

    hadFeature: (peer, feature) => peers.get(peer)?.prompt.lastFeatures.includes(feature) ?? false,

    lastFeatures() {
      const all: (readonly string[])[] = [];
      for (const { prompt } of peers.values()) all.push(prompt.lastFeatures);
      return all;
    },

    async ask(to, question, timeoutMs, isBulk = false) {
      if (isClosed) throw new PeerError("stopped", "these peers were closed");
      if (typeof to !== "string") {
        // Nobody need be there, and the caller gets the reason.
        const debug: PeerLog["debug"] = (details, message) => log.debug(details, message);
        const quiet = { debug, info: debug, warn: debug };
        return await askAt({ urls: to.urls, tls, limits, log: quiet, stop: stopped.signal }, question, timeoutMs);
      }
      const channels = peers.get(to);
      if (channels === undefined) throw new PeerError("unknownPeer", `no address of ${to} is known here`);
      const number = (questions += 1);
      const frame = questionFrame(number, question, limits.frameMax);
      const isLong = frame.length >= limits.bulkMin || (isBulk && channels.bulk.isOpen);
      return await channelFor(channels, isLong).ask(number, frame, timeoutMs);
    },

    status() {
      return [...peers].map(([peer, { prompt, bulk }]) => {
        const [short, long] = [prompt.status, bulk.status];
        return {
          peer,
          isConnected: short.isConnected,
          queuedBytes: short.queuedBytes + long.queuedBytes,
          sentMessages: short.sentMessages + long.sentMessages,
          droppedMessages: short.droppedMessages + long.droppedMessages,
          sentBytes: short.sentBytes + long.sentBytes,
          receivedBytes: short.receivedBytes + long.receivedBytes,
          rttMs: short.rttMs,
        };
      });
    },

    setTls(renewed) {
      tls = renewed;
      listener.setTls(renewed);
    },

    async close() {
      isClosed = true;
      for (const peer of peers.keys()) removePeer(peer);
      stopped.abort();
      await listener.close();
    },
  };
}

export type AskAtOptions = {
  readonly urls: readonly string[];
  readonly tls: TlsIdentity | null;
  readonly limits?: Partial<PeerLimits>;
  readonly log: PeerLog;
  readonly stop?: AbortSignal;
};

/**
 * Asks the first of these addresses that answers, without being a member. A joining member uses this.
 *
 * @throws PeerError (by rejection), or CodecError if the question is not plain data
 */
export async function askAt(options: AskAtOptions, question: Plain, timeoutMs: number): Promise<Plain> {
  const { urls, tls, log, stop } = options;
  const limits: PeerLimits = { ...peerLimits, ...options.limits };
  const frame = questionFrame(0, question, limits.strangerFrameMax);
  const nothing = (): void => {};
  const channel = new Channel({
    hello: { type: "stranger" },
    urls,
    tls: () => tls,
    limits,
    log,
    introduction: null,
    onChange: nothing,
    onRemoved: nothing,
  });
  const onStop = (): void => {
    channel.close("these peers were closed");
  };
  stop?.addEventListener("abort", onStop);
  try {
    return await channel.ask(0, frame, timeoutMs);
  } finally {
    stop?.removeEventListener("abort", onStop);
    channel.close("the question is done with");
  }
}

/**
 * `bulk` may be impossible to make while `prompt` stays open, as after a certificate has expired. Heartbeats would then keep
 * a leader in place whose long entries never arrive.
 */
function channelFor({ prompt, bulk }: Peer, isLong: boolean): Channel {
  return !isLong || (bulk.isBypassed && prompt.isOpen) ? prompt : bulk;
}

function questionFrame(number: number, question: Plain, bytesMax: number): Buffer {
  const frame = frameOf("ask", { number, body: question });
  if (frame.length <= bytesMax) return frame;
  throw new PeerError("tooLarge", `the question has ${frame.length} bytes, but at most ${bytesMax} are allowed`);
}

function isSameList(some: readonly string[], others: readonly string[]): boolean {
  return some.length === others.length && some.every((text, index) => text === others[index]);
}
