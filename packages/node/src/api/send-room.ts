/** Lets a stream's handler wait until its client has read. Otherwise a client that only sends would make the answers pile up. */
export class SendRoom {
  /** Null while there is room. */
  #full: Promise<void> | null = null;
  #resolve = (): void => undefined;

  /** Notes the result of a `send`, and returns it. */
  note(hasRoom: boolean): boolean {
    if (!hasRoom) this.#full ??= new Promise((resolve) => (this.#resolve = resolve));
    return hasRoom;
  }

  /** Resolves when there is room. */
  wait(): Promise<void> | undefined {
    return this.#full ?? undefined;
  }

  /** Call it when the stream has drained or closed. */
  readonly free = (): void => {
    this.#full = null;
    this.#resolve();
  };
}
