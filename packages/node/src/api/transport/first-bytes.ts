/** Waits for the beginning of what a client sends. The socket is then paused, and has all bytes. */

import type { Socket } from "node:net";
import { PREFACE } from "./h2/framing.ts";

/** No request of HTTP/1.1 begins like this. */
const MARK = PREFACE.subarray(0, 3);
const SILENT_MS = 60_000;

/** A record of TLS begins with its type, its version and its length: RFC 8446, section 5.1. */
const RECORD = { handshake: 22, lengthAt: 3, headBytes: 5, bytesMax: 2 ** 14 };

/** Calls `onKnown` when the client's first bytes show whether it speaks HTTP/2. */
export function onFirstBytes(socket: Socket, onKnown: (isHttp2: boolean) => void): void {
  const mayBeHttp2 = (bytes: Buffer): boolean => bytes.subarray(0, MARK.length).equals(MARK.subarray(0, bytes.length));
  const isEnough = (bytes: Buffer): boolean => bytes.length >= MARK.length || !mayBeHttp2(bytes);
  readUntil(socket, isEnough, (bytes) => onKnown(mayBeHttp2(bytes)));
}

/**
 * Calls `onWhole` when the first record of TLS is complete, or the bytes are something else. A hello with post-quantum keys takes
 * two packets, and the server's work begins with the last one.
 */
export function onHello(socket: Socket, onWhole: () => void): void {
  readUntil(socket, (bytes) => !isPartOfRecord(bytes), onWhole);
}

function isPartOfRecord(bytes: Buffer): boolean {
  if (bytes[0] !== RECORD.handshake) return false;
  if (bytes.length < RECORD.headBytes) return true;
  const length = bytes.readUInt16BE(RECORD.lengthAt);
  return length <= RECORD.bytesMax && bytes.length < RECORD.headBytes + length;
}

function readUntil(socket: Socket, isEnough: (bytes: Buffer) => boolean, onEnough: (bytes: Buffer) => void): void {
  let bytes = Buffer.alloc(0);
  const destroy = (): void => void socket.destroy();
  // Unlike the socket's own timeout, this one does not begin again with each byte.
  const timer = setTimeout(destroy, SILENT_MS).unref();
  const stopTimer = (): void => clearTimeout(timer);
  const take = (piece: Buffer): void => {
    bytes = Buffer.concat([bytes, piece]);
    if (!isEnough(bytes)) return;
    stopTimer();
    socket.off("data", take).off("end", destroy).off("close", stopTimer);
    socket.pause();
    socket.unshift(bytes);
    onEnough(bytes);
  };
  socket.on("data", take).on("error", destroy).on("end", destroy).on("close", stopTimer);
}
