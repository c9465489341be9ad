/** A model in the engine's form. */

import type { Plain } from "@quorate/core";
import { emptyCursor } from "../engine/system.ts";
import type { Cursor } from "../engine/frontier.ts";
import { NO_NOTES } from "../engine/notes.ts";
import { predicatesOf } from "../engine/predicates.ts";
import { named } from "../engine/named.ts";
import { Tuples } from "../engine/tuples.ts";
import { isInBag } from "../engine/reads.ts";
import { Recorder } from "../engine/recorder.ts";
import type { Part } from "../engine/parts.ts";
import type {
  ActionDescription,
  FingerprintedCursor,
  Predicate,
  Sink,
  StateDescription,
  RunProperty,
  StatePredicate,
  System,
  SystemMemory,
  Tasks,
  TimerUse,
} from "../engine/system.ts";
import { Tracked } from "../engine/tracked.ts";
import { refinementsOf } from "../refinement/predicates.ts";
import type { RefinementPredicate } from "../refinement/predicates.ts";
import { SubjectError } from "../subject-error.ts";
import { encode } from "../values/encode.ts";
import { deepFreeze } from "../values/freeze.ts";
import type { FieldOrders } from "../values/field-orders.ts";
import { Hasher } from "../values/hash.ts";
import type { MissingFields } from "../values/missing-fields.ts";
import { callTwice, givenAtOnce, internResult, show } from "../values/purity.ts";
import { ADDED_AT, END, HI, LO, REMOVED_AT, SLOTS } from "./change-words.ts";
import type { Changes } from "./change-words.ts";
import { choiceCounter, choicesOf } from "./choices.ts";
import { ExpandedState } from "./expanded-state.ts";
import { modelTasks } from "./fairness.ts";
import { Guards } from "./guards.ts";
import { Layout } from "./layout.ts";
import type { FullState, Model, ModelState, Variables } from "./model.ts";
import { withUnchanged } from "./unchanged.ts";
import { areSameChanges, asSet, Updates } from "./updates.ts";
import type { PlainUpdate } from "./updates.ts";
import { givenSlots, modelView } from "./view.ts";
import { writeChanged } from "./write-changed.ts";
import { asYielded } from "./yielded.ts";

/** One action with one choice of its parameters. */
interface Instance {
  readonly action: number;
  readonly choice: { readonly [parameter: string]: Plain };
  readonly changes: Tracked<readonly PlainUpdate[], Changes>;
}

const INSTANCES_A_WORD = 30;

export class ModelSystem implements System {
  readonly from: FingerprintedCursor = emptyCursor();
  readonly to: FingerprintedCursor = emptyCursor();
  readonly actions: readonly string[];
  readonly always: readonly StatePredicate[];
  readonly step: readonly StatePredicate[];
  readonly nodeStep: readonly Predicate[] = [];
  readonly isMirrored = false;
  readonly size = 1;
  readonly refines: readonly RefinementPredicate[];
  readonly isSuspect: boolean;
  readonly isNodeStepBroken = false;
  readonly sometimes: readonly StatePredicate[];
  readonly quiescent: readonly StatePredicate[];
  readonly runs: readonly RunProperty[];
  readonly tasks: Tasks;
  readonly constraint: StatePredicate | null;
  readonly deadlock: "forbidden" | "allowed";
  calls = 0;

  readonly #model: Model;
  readonly #beginnings: string;
  readonly #hasher: Hasher;
  /** The positions of the variables. */
  readonly layout: Layout;
  readonly #instances: readonly Instance[];
  readonly #expanded: ExpandedState;
  /** Whether all instances were evaluated in that state. An error may have stopped its expansion. */
  #isExpanded = false;
  /** By instance: the changes that it made there, and the parts that it read for them. */
  readonly #found: Changes[] = [];
  readonly #parts: Int32Array;
  /** A bit for each instance that has made any. */
  readonly #enabled: Int32Array;
  /** By word of these bits: its guards. An instance always reads the same slot first, so it is stale once that no longer rules it out. */
  readonly #guards: readonly Guards[];

  /**
   * @param hasher computes the states' fingerprints
   * @param beginnings the name of its initial states in errors
   */
  constructor(model: Model, hasher: Hasher, beginnings = "its initial states") {
    this.#beginnings = beginnings;
    this.#model = model;
    this.#hasher = hasher;
    this.layout = new Layout(model.variables, hasher);
    this.#expanded = new ExpandedState(this.layout.slots);
    const recorder = new Recorder(hasher);
    const tuples = new Tuples();
    const values = givenSlots(this.layout, recorder);
    const view = (cursor: Cursor, readsWhole: () => boolean): ModelState<Variables> =>
      modelView(this.layout, tuples, { recorder, cursor, readsWhole }, values);
    const updates = new Updates(this.layout, recorder, this.from);
    const keep = (checked: readonly PlainUpdate[]): Changes => updates.interned(checked);
    const options = {
      given: () => `the state ${show([this.describeState(this.from)])}`,
      orders: hasher.fieldOrders,
      areSame: areSameChanges,
    };
    this.actions = Object.keys(model.actions);
    const countChoice = choiceCounter(model.actions);
    this.#instances = Object.values(model.actions).flatMap((definition, action) =>
      choicesOf(definition.exists).map((choice) => {
        countChoice();
        const name = `action ${this.actions[action]}${Object.keys(choice).length > 0 ? ` of ${encode(choice)}` : ""}`;
        const given = named(`the choice of action ${this.actions[action]}`, deepFreeze(choice));
        const state = view(this.from, () => changes.readsWhole);
        const call = (): readonly PlainUpdate[] => {
          this.calls++;
          return updates.checked(givenAtOnce(definition.next(state, given)));
        };
        const changes: Instance["changes"] = new Tracked(name, recorder, call, keep, options);
        return { action, choice, changes };
      }),
    );
    this.#parts = new Int32Array(this.#instances.length);
    this.#enabled = new Int32Array(Math.ceil(this.#instances.length / INSTANCES_A_WORD));
    this.#guards = Array.from(this.#enabled, () => new Guards());
    const { constraint } = model.options;
    const predicates = predicatesOf(
      model.options,
      constraint,
      recorder,
      this,
      hasher.fieldOrders,
      view,
      (before, after) => withUnchanged(this.layout, recorder, this, before, after),
    );
    this.refines = refinementsOf(model.options.refines, recorder, this, hasher.fieldOrders, view, abstractSystem);
    this.isSuspect = this.refines.length > 0;
    this.always = predicates.always;
    this.step = predicates.step;
    this.sometimes = predicates.sometimes;
    this.quiescent = predicates.quiescent;
    this.runs = predicates.runs;
    this.tasks = modelTasks(model);
    this.constraint = predicates.constraint;
    this.deadlock = model.options.deadlock ?? "forbidden";
  }

  initial(sink: Sink): void {
    const { options, variables } = this.#model;
    const states = callTwice("initial", [], () => asYielded(options.initial?.() ?? [initialOf(variables)]));
    try {
      for (const state of states) this.place(sink, state, "initial");
    } catch (error) {
      if (!(error instanceof TypeError)) throw error;
      const advice = `Each must give ${Object.keys(variables).join(", ")}: functions by key, sets as lists`;
      throw new SubjectError(`${this.#beginnings} can't be read: ${error.message}. ${advice}`, false, error);
    }
  }

  /** Emits a whole state. @param by the function that gave it, for errors */
  place(sink: Sink, state: FullState<Variables>, by: string): void {
    const slots: number[] = [];
    const elements: number[] = [];
    const set = (slot: number, value: unknown): void => {
      slots[slot] = internResult(by, [], this.layout.table(slot), value);
    };
    for (const place of this.layout.places) {
      const content: unknown = state[place.name];
      switch (place.kind) {
        case "value":
          set(place.slot, content);
          break;
        case "function":
          for (const [index, key] of place.keys.entries()) {
            set(place.slot + index, (content as { readonly [key: string]: unknown })[key]);
          }
          break;
        case "set":
          if (typeof content === "string")
            throw new TypeError(`${place.name} has a text as its initial value instead of a list of items`);
          for (const item of content as readonly Plain[]) {
            elements.push(internResult(by, [], this.layout.elements, { variable: place.name, item }));
          }
      }
    }
    this.#emitWhole(sink, slots, asSet(elements));
  }

  successors(sink: Sink): void {
    const changed = this.#expanded.replace(this.from);
    const reuses = this.#isExpanded;
    this.#isExpanded = false;
    for (let word = 0; word < this.#enabled.length; word++) {
      const guards = this.#guards[word] as Guards;
      const ruledOut = guards.ruledOutIn(this.from);
      const stale = this.#staleIn(word, changed, reuses);
      let enabled = 0;
      for (let left = (stale | (this.#enabled[word] as number)) & ~ruledOut; left !== 0; left &= left - 1) {
        const bit = left & -left;
        const index = word * INSTANCES_A_WORD + 31 - Math.clz32(bit);
        if ((stale & bit) !== 0) this.#evaluate(index);
        const found = this.#found[index] as Changes;
        if (found.length === 0) {
          guards.note(bit, this.#parts[index] as number, this.from);
          continue;
        }
        enabled |= bit;
        this.#applyAll(sink, found, index);
      }
      this.#enabled[word] = enabled;
    }
    this.#isExpanded = true;
  }

  /** The instances of one word that have to be evaluated again. A processor can't predict which, so the loop has no branch for it. */
  #staleIn(word: number, changed: number, reuses: boolean): number {
    const parts = this.#parts;
    const first = word * INSTANCES_A_WORD;
    const count = Math.min(INSTANCES_A_WORD, parts.length - first);
    if (!reuses) return (1 << count) - 1;
    let stale = 0;
    for (let index = 0; index < count; index++) {
      const read = (parts[first + index] as number) & changed;
      stale |= ((read | -read) >>> 31) << index;
    }
    return stale;
  }

  get instances(): number {
    return this.#instances.length;
  }

  successorsBy(instance: number, sink: Sink): void {
    this.#applyAll(sink, (this.#instances[instance] as Instance).changes.evaluate(), instance);
  }

  #evaluate(index: number): void {
    const { changes } = this.#instances[index] as Instance;
    this.#found[index] = changes.evaluate();
    this.#parts[index] = changes.lastParts;
  }

  /** A model's actions use up no budgets, and it has no timers. */
  isBudgeted(): boolean {
    return false;
  }

  timeouts(): void {}

  timers(): TimerUse {
    return { budgets: null, lengths: null, set: [] };
  }

  describeState(cursor: Cursor): StateDescription {
    const id = (word: number): number => cursor.words[cursor.at + word] as number;
    const { elements, places, slots } = this.layout;
    const valueAt = (slot: number): Plain => this.layout.table(slot).value(id(slot)) as Plain;
    return Object.fromEntries(
      places.map((place): [string, Plain] => {
        switch (place.kind) {
          case "value":
            return [place.name, valueAt(place.slot)];
          case "function":
            return [place.name, Object.fromEntries(place.keys.map((key, index) => [key, valueAt(place.slot + index)]))];
          case "set": {
            const bag = Array.from({ length: cursor.length - slots }, (_, index) => id(slots + index));
            const own = bag.filter((element) => elements.value(element).variable === place.name);
            own.sort((a, b) => (elements.encoding(a) < elements.encoding(b) ? -1 : 1));
            return [place.name, own.map((element) => elements.value(element).item)];
          }
        }
      }),
    );
  }

  get parts(): readonly Part[] {
    return this.layout.parts;
  }

  get fieldOrders(): FieldOrders {
    return this.#hasher.fieldOrders;
  }

  get missingFields(): MissingFields | null {
    return this.#hasher.missingFields;
  }

  get memory(): SystemMemory {
    return this.layout.memory;
  }

  describeAction(action: number, detail: number): ActionDescription {
    const name = this.actions[action] ?? "initial state";
    return { name, details: this.#instances[detail]?.choice ?? {} };
  }

  #emitWhole(sink: Sink, slots: readonly number[], elements: readonly number[]): void {
    sink.reserve(slots.length + elements.length);
    let lo = 0;
    let hi = 0;
    for (const [slot, id] of slots.entries()) {
      const table = this.layout.table(slot);
      sink.words[sink.at + slot] = id;
      lo += table.lo[id] as number;
      hi += table.hi[id] as number;
    }
    const table = this.layout.elements;
    for (const [index, element] of elements.entries()) {
      sink.words[sink.at + slots.length + index] = element;
      lo += table.lo[element] as number;
      hi += table.hi[element] as number;
    }
    sink.emit(slots.length + elements.length, lo | 0, hi | 0, NO_NOTES, -1, -1);
  }

  #applyAll(sink: Sink, changes: Changes, instance: number): void {
    const { action } = this.#instances[instance] as Instance;
    for (let change = 0; change < changes.length; change = changes[change + END] as number) {
      this.#apply(sink, changes, change, action, instance);
    }
  }

  /** Emits the state at `from` with the change at a place. */
  #apply(sink: Sink, changes: Changes, change: number, action: number, detail: number): void {
    const { words, at } = this.from;
    const layout = this.layout;
    let lo = (this.from.lo + (changes[change + LO] as number)) | 0;
    let hi = (this.from.hi + (changes[change + HI] as number)) | 0;
    let index = change + SLOTS;
    for (; index < (changes[change + ADDED_AT] as number); index += 2) {
      const slot = changes[index] as number;
      const before = words[at + slot] as number;
      const table = layout.table(slot);
      lo = (lo - (table.lo[before] as number)) | 0;
      hi = (hi - (table.hi[before] as number)) | 0;
    }
    const { elements } = layout;
    for (; index < (changes[change + REMOVED_AT] as number); index++) {
      const element = changes[index] as number;
      if (isInBag(this.from, layout.slots, element)) continue;
      lo = (lo + (elements.lo[element] as number)) | 0;
      hi = (hi + (elements.hi[element] as number)) | 0;
    }
    for (; index < (changes[change + END] as number); index++) {
      const element = changes[index] as number;
      if (!isInBag(this.from, layout.slots, element)) continue;
      lo = (lo - (elements.lo[element] as number)) | 0;
      hi = (hi - (elements.hi[element] as number)) | 0;
    }
    // A step that changes nothing breaks no refinement.
    const isTested = this.isSuspect && (lo !== this.from.lo || hi !== this.from.hi);
    if (!isTested && sink.isKnown(lo, hi, action)) return;
    sink.emit(writeChanged(sink, this.from, layout.slots, changes, change), lo, hi, NO_NOTES, action, detail);
  }
}

/** The engine's form of a model that another system refines. Only its actions and initial states are used. */
export function abstractSystem(model: Model): ModelSystem {
  const { initial, actions } = model.options;
  return new ModelSystem(
    { ...model, options: { actions, ...(initial === undefined ? {} : { initial }) } },
    // No report has the missing fields of an abstract model.
    new Hasher(0, false),
    "the initial states of the model that it refines",
  );
}

function initialOf(variables: Model["variables"]): FullState<Variables> {
  return Object.fromEntries(
    Object.entries(variables).map(([name, variable]): [string, unknown] => {
      if (variable.kind !== "function") return [name, variable.initial];
      return [name, Object.fromEntries(variable.keys.map((key) => [key, variable.initial(key)]))];
    }),
  );
}
