/** Counts the values that each part had in the states of the runs. A system also computes others, for successors that no run chooses. */

import type { Cursor } from "../engine/frontier.ts";
import { IdMap } from "../engine/id-map.ts";
import { ABSENT } from "../engine/pair-map.ts";
import type { Part } from "../engine/parts.ts";

/** How many different values a part of the state had, and the run that found the last of them. */
export interface Coverage {
  readonly part: string;
  readonly values: number;
  readonly lastNewRun: number;
}

export class CoverageLog {
  readonly #logs: readonly PartLog[];

  constructor(parts: readonly Part[]) {
    this.#logs = parts.map((part) => new PartLog(part));
  }

  /** Called for a state of the run with this seed. */
  note(state: Cursor, run: number): void {
    for (const log of this.#logs) log.note(state, run);
  }

  get entries(): readonly Coverage[] {
    return this.#logs.map(({ part, values, lastNewRun }) => ({ part: part.name, values, lastNewRun }));
  }
}

class PartLog {
  readonly part: Part;
  values = 0;
  lastNewRun = 0;
  readonly #seen = new IdMap();

  constructor(part: Part) {
    this.part = part;
  }

  note(state: Cursor, run: number): void {
    const before = this.values;
    this.part.read(state, this.#onValue);
    if (this.values > before) this.lastNewRun = run;
  }

  readonly #onValue = (index: number): void => {
    if (this.#seen.get(index) !== ABSENT) return;
    this.#seen.set(index, this.values++);
  };
}
