/** Callers that want to know when the other side of a connection has what was sent so far. The answer to a later ping shows that. */
export class Arrivals {
  /** Those that wait for the answer to the last ping, and those that came after it was sent. */
  #asked: (() => void)[] = [];
  #later: (() => void)[] = [];

  get needsPing(): boolean {
    return this.#later.length > 0;
  }

  add(): Promise<void> {
    return new Promise((resolve) => this.#later.push(resolve));
  }

  onPing(): void {
    this.#asked = this.#asked.concat(this.#later.splice(0));
  }

  onPong(): void {
    for (const tell of this.#asked.splice(0)) tell();
  }

  /** The connection has ended, or could not be made: nothing is on its way any more. */
  onEnd(): void {
    this.onPing();
    this.onPong();
  }
}
