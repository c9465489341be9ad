import type { Cursor } from "../engine/frontier.ts";
import type { Part } from "../engine/parts.ts";
import type {
  ActionDescription,
  FingerprintedCursor,
  Predicate,
  RunProperty,
  Sink,
  StateDescription,
  StatePredicate,
  System,
  Tasks,
  TimerUse,
} from "../engine/system.ts";

/** A system that passes everything on to the one below it. Reductions override what they change. */
export class Layer<Below extends System> implements System {
  readonly from: FingerprintedCursor;
  readonly to: Cursor;
  readonly always: readonly StatePredicate[];
  readonly step: readonly StatePredicate[];
  readonly nodeStep: readonly Predicate[];
  readonly refines: System["refines"];
  readonly sometimes: readonly StatePredicate[];
  readonly quiescent: readonly StatePredicate[];
  readonly runs: readonly RunProperty[];
  readonly tasks: Tasks;
  readonly constraint: StatePredicate | null;
  readonly deadlock: "forbidden" | "allowed";
  protected readonly below: Below;

  /** @param own the parts that differ from those below */
  constructor(
    below: Below,
    own: Partial<Pick<System, "from" | "always" | "step" | "refines" | "sometimes" | "quiescent" | "constraint">> = {},
  ) {
    this.below = below;
    this.from = own.from ?? below.from;
    this.to = below.to;
    this.always = own.always ?? below.always;
    this.step = own.step ?? below.step;
    this.nodeStep = below.nodeStep;
    this.refines = own.refines ?? below.refines;
    this.sometimes = own.sometimes ?? below.sometimes;
    this.quiescent = own.quiescent ?? below.quiescent;
    this.runs = below.runs;
    this.tasks = below.tasks;
    this.constraint = own.constraint ?? below.constraint;
    this.deadlock = below.deadlock;
  }

  get actions(): readonly string[] {
    return this.below.actions;
  }

  get isSuspect(): boolean {
    return this.below.isSuspect;
  }

  get isNodeStepBroken(): boolean {
    return this.below.isNodeStepBroken;
  }

  get isMirrored(): boolean {
    return this.below.isMirrored;
  }

  get size(): number {
    return this.below.size;
  }

  get parts(): readonly Part[] {
    return this.below.parts;
  }

  get calls(): number {
    return this.below.calls;
  }

  initial(sink: Sink): void {
    this.below.initial(sink);
  }

  successors(sink: Sink): void {
    this.below.successors(sink);
  }

  timeouts(sink: Sink): void {
    this.below.timeouts(sink);
  }

  isBudgeted(action: number): boolean {
    return this.below.isBudgeted(action);
  }

  timers(): TimerUse {
    return this.below.timers();
  }

  describeState(cursor: Cursor): StateDescription {
    return this.below.describeState(cursor);
  }

  describeAction(action: number, detail: number): ActionDescription {
    return this.below.describeAction(action, detail);
  }
}
