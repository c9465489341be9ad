import type { NodeId } from "@quorate/core";

/** A place in the recordings. `step` is null before the life's start. */
export type Place = {
  readonly node: NodeId;
  readonly file: string;
  readonly line: number;
  readonly life: number;
  readonly step: number | null;
};

/**
 * The kind of a deviation.
 *
 * - code: the protocol in core does something else with the same input
 * - shell: the node's handling of an effect, a timer, a durable state or an input breaks the contract
 * - network: a message arrived that was not sent, or not sent before
 * - property: the nodes follow the protocol, but break one of its properties
 */
export type DeviationKind = "code" | "shell" | "network" | "property";

/** An error in the recordings: no correct run can have written them. */
export class Deviation extends Error {
  override readonly name = "Deviation";
  readonly kind: DeviationKind;
  /** The broken rule in one word; for a property, its name. */
  readonly rule: string;
  readonly place: Place;
  readonly reason: string;

  constructor(kind: DeviationKind, rule: string, place: Place, reason: string) {
    super(`${placeText(place)}: ${reason}`);
    this.kind = kind;
    this.rule = rule;
    this.place = place;
    this.reason = reason;
  }
}

export class RecordingError extends Error {
  override readonly name = "RecordingError";
}

/** The error for a damaged line. */
export function notARecord(file: string, line: number, reason: string): RecordingError {
  return new RecordingError(`${file} line ${line} is not a record of a recording: ${reason}`);
}

export function placeText({ node, file, line, life, step }: Place): string {
  const where = `node ${node}, ${file} line ${line}, ${life === 1 ? "" : `life ${life}, `}`;
  return `${where}${step === null || step === 0 ? "the start" : `step ${step}`}`;
}
