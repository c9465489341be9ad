import type { Cursor } from "../engine/frontier.ts";
import { IdMap } from "../engine/id-map.ts";

/**
 * Most actions begin with a guard that reads one slot, such as a process's place in its program. This remembers which values rule out which
 * instances of actions, as bits of one word, so that these need not be evaluated one by one.
 */
export class Guards {
  /** The slots that have ruled out any instance, and for each of them: by value, the instances. */
  readonly #slots: number[] = [];
  readonly #instances: IdMap[] = [];

  /** The instances that are known to be impossible in a state. */
  ruledOutIn({ words, at }: Cursor): number {
    const slots = this.#slots;
    let instances = 0;
    for (let index = 0; index < slots.length; index++) {
      const value = words[at + (slots[index] as number)] as number;
      instances |= Math.max(0, (this.#instances[index] as IdMap).get(value));
    }
    return instances;
  }

  /** Notes that an instance is impossible in a state. @param parts what it has read there; only a single slot is of use */
  note(instance: number, parts: number, { words, at }: Cursor): void {
    if (parts <= 0 || (parts & (parts - 1)) !== 0) return;
    const slot = 31 - Math.clz32(parts);
    if (!this.#slots.includes(slot)) {
      this.#slots.push(slot);
      this.#instances.push(new IdMap());
    }
    const instances = this.#instances[this.#slots.indexOf(slot)] as IdMap;
    const value = words[at + slot] as number;
    instances.set(value, Math.max(0, instances.get(value)) | instance);
  }
}
