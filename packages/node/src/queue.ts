/** First in, first out, in constant time. An array's `shift` moves all other items once there are some ten thousand. */
export class Queue<T extends object> {
  #items: (T | undefined)[] = [];
  /** The items before this place were taken. */
  #start = 0;

  get isEmpty(): boolean {
    return this.#items.length === 0;
  }

  get first(): T | undefined {
    return this.#items[this.#start];
  }

  add(item: T): void {
    this.#items.push(item);
  }

  /** Removes the first item. */
  take(): T | undefined {
    const item = this.first;
    if (item === undefined) return undefined;
    this.#items[this.#start] = undefined;
    this.#start += 1;
    if (2 * this.#start >= this.#items.length) [this.#items, this.#start] = [this.#items.slice(this.#start), 0];
    return item;
  }

  clear(): void {
    if (!this.isEmpty) [this.#items, this.#start] = [[], 0];
  }
}
