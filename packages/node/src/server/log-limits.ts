/** The limits for the log and for unsaved pages, which fall with the spare memory. */

import { memoryShares } from "../memory.ts";
import type { SpareMemory } from "../spare-memory.ts";
import type { CompactionLimits } from "./compaction.ts";

export class LogLimits implements CompactionLimits {
  readonly commands: number;
  readonly kept: number = 0.05;
  readonly #shares = memoryShares();
  readonly #spare: SpareMemory;

  constructor(commands: number, spare: SpareMemory) {
    this.commands = commands;
    this.#spare = spare;
  }

  get bytes(): number {
    return this.#spare.of(this.#shares.logBytes);
  }

  get changedBytes(): number {
    return this.#spare.of(this.#shares.changedBytes);
  }
}
