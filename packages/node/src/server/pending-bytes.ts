import { MemberError } from "./backend.ts";

/** Limits the size of all requests that wait for the same kind of work. */
export class PendingBytes {
  readonly bytesMax: number;
  #bytes = 0;

  /** @param bytesMax for all together, unless there is only one */
  constructor(bytesMax: number) {
    this.bytesMax = bytesMax;
  }

  /**
   * Counts `bytes` until `work` has ended.
   *
   * @param bytesMax the present limit, if it changes
   * @throws MemberError (by rejection) `tooManyRequests`, or the error of `work`
   */
  async during<T>(bytes: number, work: () => Promise<T>, bytesMax: number = this.bytesMax): Promise<T> {
    if (this.#bytes > 0 && this.#bytes + bytes > bytesMax) throw new MemberError("tooManyRequests");
    this.#bytes += bytes;
    try {
      return await work();
    } finally {
      this.#bytes -= bytes;
    }
  }
}
