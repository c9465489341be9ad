import { sizeOf } from "@quorate/core";
import type { ClientCommand } from "../store/types.ts";
import { MemberError } from "./backend.ts";

/** Commands that wait until this member has caught up. Without a quorum that takes long, and they are in memory meanwhile. */
export class CatchUpQueue {
  readonly #bytesMax: number;
  #bytes = 0;

  /** @param bytesMax the approximate size of all that wait, unless there is only one */
  constructor(bytesMax: number) {
    this.#bytesMax = bytesMax;
  }

  /** @throws MemberError (by rejection) `tooManyRequests`, or that of `catchUp` */
  async wait(command: ClientCommand, catchUp: () => Promise<void>): Promise<void> {
    const bytes = sizeOf(command);
    if (this.#bytes > 0 && this.#bytes + bytes > this.#bytesMax) throw new MemberError("tooManyRequests");
    this.#bytes += bytes;
    try {
      await catchUp();
    } finally {
      this.#bytes -= bytes;
    }
  }
}
