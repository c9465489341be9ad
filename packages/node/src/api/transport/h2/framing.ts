/** The frames of HTTP/2 as bytes: RFC 9113, sections 4 and 6. */

export const TYPE = {
  data: 0,
  headers: 1,
  priority: 2,
  rstStream: 3,
  settings: 4,
  pushPromise: 5,
  ping: 6,
  goaway: 7,
  windowUpdate: 8,
  continuation: 9,
} as const;

export const FLAG = { endStream: 0x1, ack: 0x1, endHeaders: 0x4, padded: 0x8, priority: 0x20 } as const;

/** Reasons why a stream or a connection ends: section 7. */
export const ERROR = {
  noError: 0,
  protocol: 1,
  internal: 2,
  flowControl: 3,
  streamClosed: 5,
  frameSize: 6,
  refusedStream: 7,
  cancel: 8,
  compression: 9,
  enhanceYourCalm: 11,
} as const;
export type ErrorCode = (typeof ERROR)[keyof typeof ERROR];

export const SETTING = {
  headerTableSize: 1,
  enablePush: 2,
  maxConcurrentStreams: 3,
  initialWindowSize: 4,
  maxFrameSize: 5,
  maxHeaderListSize: 6,
} as const;

/** The first bytes of a client's connection: section 3.4. */
export const PREFACE: Buffer = Buffer.from("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n", "latin1");

export const HEAD_BYTES = 9;
/** The default limits of both sides, which are not changed here: section 6.5.2. */
export const FRAME_BYTES_MAX = 16_384;
export const WINDOW_BYTES = 65_535;
export const WINDOW_BYTES_MAX: number = 2 ** 31 - 1;

export type Frame = {
  readonly type: number;
  readonly flags: number;
  readonly stream: number;
  readonly payload: Buffer;
};

/** The other side has broken a rule, which ends the connection: section 5.4.1. */
export class ConnectionError extends Error {
  override readonly name = "ConnectionError";
  readonly code: ErrorCode;

  constructor(code: ErrorCode, message: string) {
    super(message);
    this.code = code;
  }
}

const NOTHING = Buffer.alloc(0);

/** Finds the frames in a stream of bytes. */
export class FrameCutter {
  #rest: Buffer = NOTHING;

  /**
   * Calls `take` with each complete frame, as long as it returns true. Payloads are parts of the received buffers.
   *
   * @returns the bytes after the frame for which `take` has returned false, which have to be pushed again; null if there are none
   * @throws ConnectionError if a frame is too long
   */
  push(piece: Buffer, take: (frame: Frame) => boolean): Buffer | null {
    const bytes = this.#rest.length === 0 ? piece : Buffer.concat([this.#rest, piece]);
    this.#rest = NOTHING;
    let at = 0;
    while (bytes.length - at >= HEAD_BYTES) {
      const length = bytes.readUIntBE(at, 3);
      if (length > FRAME_BYTES_MAX) throw new ConnectionError(ERROR.frameSize, "a frame is too long");
      const end = at + HEAD_BYTES + length;
      if (end > bytes.length) break;
      const frame = {
        type: bytes[at + 3] ?? 0,
        flags: bytes[at + 4] ?? 0,
        stream: bytes.readUInt32BE(at + 5) & 0x7fff_ffff,
        payload: bytes.subarray(at + HEAD_BYTES, end),
      };
      at = end;
      if (!take(frame)) return at < bytes.length ? bytes.subarray(at) : null;
    }
    if (at < bytes.length) this.#rest = bytes.subarray(at);
    return null;
  }
}

/** Writes a frame's header into `target`, and returns the position of its payload. */
export function writeHead(
  target: Buffer,
  at: number,
  length: number,
  type: number,
  flags: number,
  stream: number,
): number {
  target.writeUIntBE(length, at, 3);
  target[at + 3] = type;
  target[at + 4] = flags;
  target.writeUInt32BE(stream, at + 5);
  return at + HEAD_BYTES;
}

export function frameOf(type: number, flags: number, stream: number, payload: Uint8Array): Buffer {
  const frame = Buffer.allocUnsafe(HEAD_BYTES + payload.length);
  frame.set(payload, writeHead(frame, 0, payload.length, type, flags, stream));
  return frame;
}

export function settingsFrame(settings: readonly (readonly [id: number, value: number])[]): Buffer {
  const payload = Buffer.alloc(6 * settings.length);
  for (const [at, [id, value]] of settings.entries()) {
    payload.writeUInt16BE(id, 6 * at);
    payload.writeUInt32BE(value, 6 * at + 2);
  }
  return frameOf(TYPE.settings, 0, 0, payload);
}

/** A frame whose payload is a four-byte number: `rstStream`, `windowUpdate`. */
export function numberFrame(type: number, stream: number, number: number): Buffer {
  const frame = Buffer.allocUnsafe(HEAD_BYTES + 4);
  frame.writeUInt32BE(number, writeHead(frame, 0, 4, type, 0, stream));
  return frame;
}

export function goawayFrame(lastStream: number, code: ErrorCode, text: string): Buffer {
  const payload = Buffer.alloc(8 + text.length);
  payload.writeUInt32BE(lastStream, 0);
  payload.writeUInt32BE(code, 4);
  payload.write(text, 8, "latin1");
  return frameOf(TYPE.goaway, 0, 0, payload);
}

/**
 * The payload of a `data` or `headers` frame without its padding.
 *
 * @throws ConnectionError if there is more padding than payload
 */
export function unpadded({ flags, payload }: Frame): Buffer {
  if ((flags & FLAG.padded) === 0) return payload;
  const padding = payload[0] ?? payload.length;
  if (padding >= payload.length) throw new ConnectionError(ERROR.protocol, "a frame has more padding than payload");
  return payload.subarray(1, payload.length - padding);
}
