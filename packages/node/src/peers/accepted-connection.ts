/** A connection from another side: first its identity, then messages and questions. */

import type { Socket } from "node:net";
import type { NodeId, Plain } from "@quorate/core";
import { errorText } from "@quorate/core/words";
import { memberFault, nameFault } from "../security/names.ts";
import type { TlsIdentity } from "../security/tls.ts";
import { FrameError, frameOf } from "./frames.ts";
import type { Frame } from "./frames.ts";
import { FrameDecoder, VersionError } from "./frame-decoder.ts";
import { FrameTimes } from "./frame-times.ts";
import type { FullLine } from "./full-line.ts";
import type { PeerLimits, PeersOptions } from "./types.ts";
import { PREFACE, readHello, readMessage, readNumbered, refusal, shortened, WIRE_VERSION } from "./handshake.ts";
import type { Hello, Refusal } from "./handshake.ts";

export type AcceptedConnectionOptions = {
  readonly peers: PeersOptions;
  readonly tls: TlsIdentity | null;
  readonly limits: PeerLimits;
  /** A member's addresses, or null if there is no such member. */
  urlsOf(node: NodeId): readonly string[] | null;
  lineTo(node: NodeId): FullLine | undefined;
  /** Called when the hello was accepted. */
  onAccepted(inbound: AcceptedConnection, hello: Hello): void;
  /** Called when the connection is closed because of a fault of the other side. */
  onFault(hello: Hello | null, reason: string): void;
};

/**
 * After decoding has taken so many milliseconds, the rest waits for the next turn. Node would read megabytes in one, and the protocol
 * and the disk would then get them all at once too.
 */
const SLICE_MS = 4;

/** The reason for refusing a connection. */
class Refused extends Error {
  readonly refusal: Refusal;

  constructor(refused: Refusal) {
    super(refused.reason);
    this.refusal = refused;
  }
}

export class AcceptedConnection {
  readonly #socket: Socket;
  readonly #options: AcceptedConnectionOptions;
  readonly #incoming = new FrameDecoder();
  readonly #times: FrameTimes;
  #hello: Hello | null = null;
  #isDone = false;
  #frames = 0;
  #asks = 0;
  #isHeard = true;
  /** Whether the other side has been sent anything since the last tick. */
  #hasWritten = true;
  #missed = 0;
  /** The time that the present slice of reading has taken. */
  #spentMs = 0;
  #deadline: NodeJS.Timeout;

  constructor(socket: Socket, options: AcceptedConnectionOptions) {
    this.#socket = socket;
    this.#options = options;
    this.#times = new FrameTimes(options.limits.pingMs);
    const { handshakeMs } = options.limits;
    this.#deadline = setTimeout(() => {
      this.#end(`no hello within ${handshakeMs} ms`);
    }, handshakeMs);
    socket.on("data", (piece: Buffer) => {
      this.#isHeard = true;
      const begun = performance.now();
      const before = this.#frames;
      this.#onPiece(piece);
      this.#times.onPiece(begun, this.#frames > before, this.#incoming.isInFrame);
      this.#spentMs += performance.now() - begun;
      if (this.#spentMs >= SLICE_MS) this.#endSlice();
    });
    socket.on("drain", () => {
      this.#isHeard = true;
      socket.resume();
    });
    socket.on("error", (error) => {
      this.#end(error.message);
    });
    socket.on("close", () => {
      this.#isDone = true;
      clearTimeout(this.#deadline);
    });
  }

  get hello(): Hello | null {
    return this.#hello;
  }

  /** See `Peers`. */
  get receivingMs(): number {
    return this.#hello?.type === "member" ? this.#times.longestMs(performance.now()) : 0;
  }

  /** Closes a connection that is no longer needed, without a warning. */
  hangUp(): void {
    this.#isDone = true;
    this.#socket.destroy();
  }

  /** Called once for each ping interval, to detect a silent other side. */
  onTick(): void {
    if (this.#hello === null) return;
    const line = this.#hello.type === "member" ? this.#options.lineTo(this.#hello.from) : undefined;
    // On a slow line its ping waits behind long data. It would give up, and send them again from the start.
    if (this.#isHeard && !this.#hasWritten) {
      this.#write(frameOf("pong", true));
      line?.onLatePing();
    }
    this.#hasWritten = false;
    this.#missed = this.#isHeard ? 0 : this.#missed + 1;
    this.#isHeard = false;
    // If the other side still runs, it detects the problem first, so that only one of the two logs it.
    if (this.#missed > (line ?? this.#options.limits).missedPingsMax) this.#end(`no answer to ${this.#missed} pings`);
  }

  #end(reason: string): void {
    if (this.#isDone) return;
    this.#isDone = true;
    this.#options.onFault(this.#hello, reason);
    this.#socket.destroy();
  }

  #endSlice(): void {
    this.#spentMs = 0;
    this.#socket.pause();
    setImmediate(() => {
      // Otherwise `#write` has stopped the reading too, and it continues when the other side has read.
      if (!this.#socket.writableNeedDrain) this.#socket.resume();
    });
  }

  #onPiece(piece: Buffer): void {
    const { limits } = this.#options;
    const bytesMax = (): number => (this.#hello?.type === "member" ? limits.frameMax : limits.strangerFrameMax);
    try {
      for (const frame of this.#incoming.read(piece, bytesMax)) {
        if (this.#isDone) return;
        this.#frames += 1;
        this.#onFrame(frame);
      }
    } catch (error) {
      if (error instanceof Refused) this.#refuse(error.refusal);
      else if (error instanceof VersionError) this.#refuse({ code: "versionMismatch", reason: error.message });
      else if (error instanceof FrameError) this.#end(error.message);
      else throw error;
    }
  }

  /** Sends the reason to the other side, which logs it, and closes the connection. */
  #refuse(refused: Refusal): void {
    if (this.#isDone) return;
    this.#isDone = true;
    this.#options.onFault(this.#hello, refused.reason);
    // The handshake's deadline still applies if the other side does not read the reason.
    this.#socket.end(refusal(refused));
    clearTimeout(this.#deadline);
    this.#deadline = setTimeout(() => this.#socket.destroy(), this.#options.limits.handshakeMs);
  }

  #onFrame({ type, body }: Frame): void {
    const hello = this.#hello;
    if (hello === null) {
      if (type !== "hello") throw new FrameError(`the first frame has the type ${type} instead of hello`);
      this.#onHello(readHello(body));
      return;
    }
    switch (type) {
      case "message":
        if (hello.type === "stranger") throw new FrameError("a message came from a sender that is not a member");
        this.#options.peers.onMessage(hello.from, readMessage(body));
        break;
      case "ask": {
        const { number, body: question } = readNumbered(body);
        void this.#answer(number, question, hello.type === "member" ? hello.from : null);
        break;
      }
      case "ping":
        this.#write(frameOf("pong", null));
        break;
      case "hello":
      case "accept":
      case "refuse":
      case "answer":
      case "failure":
      case "pong":
        throw new FrameError(`a frame of the type ${type} came from the wrong side`);
    }
  }

  #onHello(hello: Hello): void {
    const { tls, limits, peers } = this.#options;
    const fault = nameFault(this.#socket, tls);
    if (fault !== null) throw new Refused({ code: "notAllowed", reason: fault });
    if (hello.type === "member") this.#demandMember(hello);
    clearTimeout(this.#deadline);
    if (hello.type === "stranger") this.#deadline = setTimeout(() => this.#socket.destroy(), limits.strangerMs);
    this.#hello = hello;
    const { features = [] } = peers;
    this.#write(Buffer.concat([PREFACE, frameOf("accept", { version: WIRE_VERSION, features })]));
    this.#options.onAccepted(this, hello);
  }

  /** @throws Refused if the other side is not a member, or meant another one */
  #demandMember({ clusterId, from, to }: Extract<Hello, { readonly type: "member" }>): void {
    const { tls, peers } = this.#options;
    if (clusterId !== peers.clusterId) {
      const clusters = `this member belongs to the cluster ${peers.clusterId}, the other to ${clusterId}. Were both started with the same --initial-cluster and --initial-cluster-token?`;
      throw new Refused({ code: "clusterMismatch", reason: `cluster id mismatch: ${clusters}` });
    }
    if (to !== peers.self) {
      throw new Refused({ code: "wrongMember", reason: `this is the member ${peers.self}, not ${to}` });
    }
    const urls = this.#options.urlsOf(from);
    if (urls === null) {
      const absence = this.#absence(from);
      if (absence.code === "notMember") peers.onUnknown?.(from);
      throw new Refused(absence);
    }
    const doubt = memberFault(this.#socket, tls, urls);
    if (doubt !== null) throw new Refused({ code: "notAllowed", reason: `${from} is claimed, but ${doubt}` });
  }

  #absence(member: NodeId): Refusal {
    const { peers } = this.#options;
    const applied = peers.removedBy?.(member) ?? null;
    if (applied === null) return { code: "notMember", reason: `${member} is not a member here, or no longer` };
    const reason = `${member} was removed from the cluster`;
    return { code: "removed", reason, removal: { clusterId: peers.clusterId, member, applied } };
  }

  async #answer(number: number, question: Plain, from: NodeId | null): Promise<void> {
    const { limits, peers } = this.#options;
    if (this.#asks >= limits.asksMax) {
      this.#write(frameOf("failure", { number, reason: "too many questions at once" }));
      return;
    }
    this.#asks += 1;
    let frame: Buffer;
    try {
      frame = frameOf("answer", { number, body: await peers.onAsk(from, question) });
      if (frame.length > limits.frameMax) throw new Error("the answer is longer than a frame may be");
    } catch (error) {
      const reason = errorText(error);
      peers.log.debug({ from, reason }, "a question was refused");
      frame = frameOf("failure", { number, reason: shortened(reason) });
    }
    this.#asks -= 1;
    this.#write(frame);
  }

  /** Stops reading from a side that does not read, so that the waiting output is bounded. */
  #write(frame: Buffer): void {
    if (this.#isDone || this.#socket.destroyed) return;
    this.#hasWritten = true;
    if (!this.#socket.write(frame)) this.#socket.pause();
  }
}
