/**
 * Checks when effects leave a node, and when its protocol is told of the disk: rules 2 and 4 of packages/core/src/protocol.ts,
 * and that file's description of `persisted`, for one life of a node.
 */

import type { Effect, Output, Send, Signature } from "@quorate/core";
import type { LeftRecord } from "@quorate/core/recording";
import { Deviation } from "./deviation.ts";
import type { Place } from "./deviation.ts";

/** A step, as long as records about it may follow. */
type Taken = {
  readonly n: number;
  /** The number of this life's durable states before its own. */
  readonly version: number;
  readonly effects: readonly Effect<Signature>[];
  /** The sends that have not left yet. */
  readonly unsent: Set<number>;
  readonly outputs: number;
  /** The outputs that have left, either its own or their replacements. */
  readonly said: Set<string>;
};

/** After so many further steps, steps without sends are dropped: their outputs may leave late, but not that late. */
const KEPT_STEPS = 4096;

/** An effect that left: a send, or an output, if it is known which. */
export type Left = { readonly version: number; readonly effect: Send<Signature> | Output<Signature> | null };

export class Leaving {
  /** Steps before this one are not in the recording. Their effects are not checked. */
  readonly #from: number;
  readonly #steps = new Map<number, Taken>();
  /** The steps with sends that wait for the disk, or were only just allowed to leave. */
  readonly #waiting = new Map<number, Taken>();
  #latest: number;
  #flushedVersion: number;
  /** The last version of which the protocol was told that it is on disk, and the latest step before that. */
  #told = { version: -1, n: -1 };
  /** The last effect that left, among those that wait for the disk and those that don't: step and number. */
  readonly #last = { now: [-1, -1], send: [-1, -1], output: [-1, -1], waiting: [-1, -1] };
  /** The number of effects whose steps are not in the recording. */
  unseen = 0;

  constructor(from: number, flushedVersion: number) {
    this.#from = from;
    this.#latest = from - 1;
    this.#flushedVersion = flushedVersion;
  }

  took(n: number, version: number, effects: readonly Effect<Signature>[]): void {
    this.#latest = n;
    const unsent = new Set(effects.flatMap((effect, at) => (effect.type === "send" ? [at] : [])));
    const outputs = effects.filter(({ type }) => type === "output").length;
    if (unsent.size > 0 || outputs > 0) {
      const step: Taken = { n, version, effects, unsent, outputs, said: new Set() };
      this.#steps.set(n, step);
      if (isWaiting(step)) this.#waiting.set(n, step);
    }
    this.#forget();
  }

  /** Records that the disk contains all durable states up to that version. */
  flushed(version: number): void {
    this.#flushedVersion = version;
  }

  /** Checks an effect that left. Null if its step is not in the recording. @throws Deviation if it may not leave now */
  left(record: LeftRecord, place: Place): Left | null {
    if (record.n === null) {
      throw new Deviation(
        "shell",
        "unknownEffect",
        place,
        `${record.what} left, but no step has returned it, or it had left before`,
      );
    }
    if (record.n < this.#from) {
      this.unseen += 1;
      return null;
    }
    const step = this.#steps.get(record.n);
    if (step === undefined) {
      throw new Deviation(
        "shell",
        "unknownEffect",
        place,
        record.n > this.#latest
          ? `an effect of step ${record.n} left before that step`
          : `an effect of step ${record.n} left, but the step had none, or all had left before`,
      );
    }
    return "effect" in record ? this.#own(step, record.effect, place) : this.#standIn(step, record.output, place);
  }

  /**
   * Checks that all sends that waited for that version have left, since the protocol is about to be told that it is on disk. A
   * state machine may drop an output without a record, so outputs are checked when they leave.
   *
   * @throws Deviation if one has not left
   */
  demandLeft(version: number, place: Place): void {
    this.#told = { version, n: this.#latest };
    for (const step of this.#waiting.values()) {
      if (step.version > version) return;
      for (const at of step.unsent) {
        const effect = step.effects[at];
        if (effect?.type !== "send" || effect.after === "now") continue;
        throw toldTooEarly(effectText(step.n, at, effect), place);
      }
    }
  }

  #own(step: Taken, at: number, place: Place): Left {
    const effect = step.effects[at];
    if (effect === undefined || effect.type === "setTimer" || effect.type === "clearTimer") {
      throw new Deviation(
        "shell",
        "unknownEffect",
        place,
        `effect ${at} of step ${step.n} left, but the step has no such message or output`,
      );
    }
    const isFirst = effect.type === "send" ? step.unsent.delete(at) : !step.said.has(`effect ${at}`);
    if (!isFirst) {
      throw new Deviation("shell", "leftTwice", place, `${effectText(step.n, at, effect)} left a second time`);
    }
    if (effect.type === "send" && effect.after === "now") {
      this.#inOrder("now", step.n, at, place);
    } else {
      this.#demandInTime(step, effectText(step.n, at, effect), place);
      this.#inOrder(effect.type, step.n, at, place);
      this.#inOrder("waiting", step.n, -1, place);
    }
    if (effect.type === "output") step.said.add(`effect ${at}`);
    else if (!isWaiting(step)) this.#waiting.delete(step.n);
    return { version: step.version, effect };
  }

  /** Checks an output that replaces one of the step's own. There can't be more of them than the step has outputs. */
  #standIn(step: Taken, at: number, place: Place): Left {
    const what = `output ${at} of the replacements for the outputs of step ${step.n}`;
    if (at >= step.outputs) {
      throw new Deviation("shell", "unknownEffect", place, `${what} left, but the step only has ${step.outputs}`);
    }
    if (step.said.has(`output ${at}`)) throw new Deviation("shell", "leftTwice", place, `${what} left a second time`);
    step.said.add(`output ${at}`);
    this.#demandInTime(step, what, place);
    this.#inOrder("output", step.n, at, place);
    this.#inOrder("waiting", step.n, -1, place);
    return { version: step.version, effect: null };
  }

  /** An effect that waits for the disk leaves after the flush, and before the protocol is told of it. */
  #demandInTime({ n, version }: Taken, what: string, place: Place): void {
    if (n <= this.#told.n && version <= this.#told.version) throw toldTooEarly(what, place);
    if (version <= this.#flushedVersion) return;
    throw new Deviation(
      "shell",
      "leftBeforeFlush",
      place,
      `${what} left before the durable state of step ${n} was on disk`,
    );
  }

  #inOrder(kind: "now" | "send" | "output" | "waiting", n: number, at: number, place: Place): void {
    const [step = -1, number = -1] = this.#last[kind];
    if (n < step || (n === step && at < number)) {
      const [one, other] = at === -1 ? ["one", "one"] : [`number ${at}`, `number ${number}`];
      const reason = `effects left out of order: ${one} of step ${n} after ${other} of step ${step}`;
      throw new Deviation("shell", "leftOutOfOrder", place, reason);
    }
    this.#last[kind] = [n, at];
  }

  #forget(): void {
    for (const { n, version, unsent } of this.#steps.values()) {
      if (n > this.#latest - KEPT_STEPS || unsent.size > 0 || version > this.#flushedVersion) return;
      this.#steps.delete(n);
    }
  }
}

function toldTooEarly(what: string, place: Place): Deviation {
  return new Deviation(
    "shell",
    "persistedBeforeLeft",
    place,
    `the protocol was told of its disk before ${what} had left`,
  );
}

function isWaiting({ effects, unsent }: Taken): boolean {
  return [...unsent].some((at) => {
    const effect = effects[at];
    return effect?.type === "send" && effect.after === "durable";
  });
}

function effectText(n: number, at: number, effect: Send<Signature> | Output<Signature>): string {
  const what = effect.type === "send" ? `${effect.message.type} to ${effect.to}` : `the output ${effect.output.type}`;
  return `effect ${at} of step ${n}, ${what},`;
}
