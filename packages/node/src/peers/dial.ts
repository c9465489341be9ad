/** One outgoing connection: it connects, sends the hello, and then exchanges frames until it ends. */

import { connect as connectPlain } from "node:net";
import type { Socket } from "node:net";
import { connect as connectTls } from "node:tls";
import { hostOf, nameFault } from "../security/names.ts";
import { clientOptions } from "../security/tls.ts";
import type { TlsIdentity } from "../security/tls.ts";
import { FrameError, frameOf } from "./frames.ts";
import type { Frame } from "./frames.ts";
import { FrameDecoder, VersionError } from "./frame-decoder.ts";
import { PeerError } from "./types.ts";
import type { PeerIntroduction, PeerLimits, Removal } from "./types.ts";
import { PREFACE, readFailure, readFeatures, readNumbered, readRefusal } from "./handshake.ts";
import type { Hello } from "./handshake.ts";

export type DialOptions = {
  readonly url: string;
  readonly hello: Hello;
  readonly tls: TlsIdentity | null;
  readonly limits: PeerLimits;
  readonly introduction: PeerIntroduction | null;
  /** Called when the other side has accepted the hello and the introduction, with the features that it has announced. */
  onOpen(features: readonly string[]): void;
  /** Called when the other side reports that this member was removed; `onEnd` follows. */
  onRemoved(removal: Removal): void;
  /** @throws FrameError to end the connection */
  onFrame(frame: Frame): void;
  /** Called when the socket accepts more data again. */
  onDrain(): void;
  /** Called once, unless `hangUp` came first. */
  onEnd(error: PeerError): void;
};

export type Dialled = {
  readonly socket: Socket;
  /** Closes the connection without calling `onEnd`. */
  hangUp(): void;
  /** Closes the connection for a reason, which `onEnd` receives. */
  fail(error: PeerError): void;
};

const KEEP_ALIVE_MS = 5_000;
/** The introduction is the first question of a connection; later ones are numbered from 1 on. */
const INTRODUCTION = 0;

/** @throws PeerError if `url` can't be used */
export function dial(options: DialOptions): Dialled {
  const { url, hello, limits } = options;
  const socket = connect(url, options.tls);
  socket.setNoDelay(true);
  socket.setKeepAlive(true, KEEP_ALIVE_MS);
  const incoming = new FrameDecoder();
  /** Null until the hello is accepted. */
  let features: readonly string[] | null = null;
  let isOpen = false;
  let isEnded = false;

  const end = (error: PeerError | null): void => {
    if (isEnded) return;
    isEnded = true;
    clearTimeout(deadline);
    socket.destroy();
    if (error !== null) options.onEnd(error);
  };
  const deadline = setTimeout(() => {
    end(new PeerError("unreachable", `no handshake within ${limits.handshakeMs} ms`));
  }, limits.handshakeMs);

  const open = (announced: readonly string[]): void => {
    isOpen = true;
    clearTimeout(deadline);
    options.onOpen(announced);
  };
  const onAccept = (announced: readonly string[]): void => {
    const { introduction } = options;
    features = announced;
    if (introduction === null || hello.type === "stranger") open(announced);
    else socket.write(frameOf("ask", { number: INTRODUCTION, body: introduction.question(announced) }));
  };

  const onFrame = (frame: Frame): void => {
    if (isOpen) {
      options.onFrame(frame);
    } else if (features !== null) {
      const fault = introductionFault(options, frame);
      if (fault === null) open(features);
      else end(new PeerError("notIntroduced", fault));
    } else if (frame.type === "refuse") {
      const refusal = readRefusal(frame.body);
      if (refusal.code === "removed") options.onRemoved(refusal.removal);
      end(new PeerError(refusal.code, `turned away: ${refusal.reason}`));
    } else if (frame.type === "accept") {
      onAccept(readFeatures(frame.body));
    } else {
      throw new FrameError(`a frame of the type ${frame.type} came in answer to the hello`);
    }
  };

  socket.on("data", (piece: Buffer) => {
    try {
      for (const frame of incoming.read(piece, () => limits.frameMax)) {
        if (isEnded) return;
        onFrame(frame);
      }
    } catch (error) {
      if (error instanceof VersionError) end(new PeerError("versionMismatch", error.message));
      else if (error instanceof FrameError) end(new PeerError(isOpen ? "closed" : "unreachable", error.message));
      else throw error;
    }
  });
  socket.on("drain", () => {
    if (!isEnded) options.onDrain();
  });
  socket.on("error", (error) => {
    end(new PeerError(isOpen ? "closed" : "unreachable", inWords(error)));
  });
  socket.on("close", () => {
    end(new PeerError(isOpen ? "closed" : "unreachable", "the other side closed the connection"));
  });
  socket.on(options.tls === null ? "connect" : "secureConnect", () => {
    if (isEnded) return;
    const fault = nameFault(socket, options.tls);
    if (fault === null) socket.write(Buffer.concat([PREFACE, frameOf("hello", hello)]));
    else end(new PeerError("notAllowed", fault));
  });

  return {
    socket,
    hangUp: () => {
      end(null);
    },
    fail: end,
  };
}

/** The reason why the introduction failed, or null. */
function introductionFault({ hello, introduction }: DialOptions, { type, body }: Frame): string | null {
  if (introduction === null || hello.type === "stranger") return null;
  if (type === "answer") return introduction.onAnswer(hello.to, readNumbered(body).body);
  if (type === "failure") return introduction.onFailure(readFailure(body).reason);
  throw new FrameError(`a frame of the type ${type} came in answer to the introduction`);
}

function connect(url: string, tls: TlsIdentity | null): Socket {
  const { protocol, port } = parse(url);
  const host = hostOf(url);
  if (protocol === "http:") {
    if (tls === null) return connectPlain({ host, port: Number(port === "" ? 80 : port) });
    // Whoever listens there would get the log without showing a certificate.
    throw new PeerError(
      "unreachable",
      "the address is not encrypted, but this member uses TLS for peers: give that peer an https URL",
    );
  }
  if (tls === null) {
    throw new PeerError("unreachable", `${url} requires TLS, but this member has no certificate for peers`);
  }
  return connectTls({ host, port: Number(port === "" ? 443 : port), ...clientOptions(tls) });
}

function parse(url: string): URL {
  const parsed = URL.canParse(url) ? new URL(url) : null;
  if (parsed !== null && (parsed.protocol === "http:" || parsed.protocol === "https:")) return parsed;
  throw new PeerError("unreachable", `"${url}" is not a peer's address: give one like https://10.0.0.1:2380`);
}

/** OpenSSL's message does not tell whose certificate has expired. */
function inWords({ message }: Error): string {
  return message === "certificate has expired"
    ? "the certificate there, or a CA above it, has expired: it needs a new one"
    : message;
}
