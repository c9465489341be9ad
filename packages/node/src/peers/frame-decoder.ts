import { FrameReader } from "./frames.ts";
import type { Frame } from "./frames.ts";
import { PREFACE, versionOf, WIRE_VERSION } from "./handshake.ts";

/** The other side uses another version, as its preface shows. */
export class VersionError extends Error {
  constructor(version: number) {
    super(`version mismatch: this side speaks version ${WIRE_VERSION} of the peer protocol, the other one ${version}`);
    this.name = "VersionError";
  }
}

/** Decodes everything from the other side of a connection: the preface, then frames. */
export class FrameDecoder {
  readonly #frames = new FrameReader();
  /** The received part of the preface while it is incomplete. */
  #preface: Buffer | null = Buffer.alloc(0);

  /** Whether a frame has begun, and is not complete. */
  get isInFrame(): boolean {
    return this.#frames.isInFrame;
  }

  /** @throws FrameError or VersionError; the rest can't be decoded then */
  *read(piece: Buffer, bytesMax: () => number): Generator<Frame> {
    let rest = piece;
    if (this.#preface !== null) {
      const start = Buffer.concat([this.#preface, piece.subarray(0, PREFACE.length - this.#preface.length)]);
      const version = versionOf(start);
      rest = piece.subarray(start.length - this.#preface.length);
      this.#preface = version === null ? start : null;
      if (version === null) return;
      if (version !== WIRE_VERSION) throw new VersionError(version);
    }
    yield* this.#frames.read(rest, bytesMax);
  }
}
