/** Follows messages from the step that sends them to the one that takes them out of the network. */

import type { Plain } from "@quorate/core";
import { dropText } from "../trace/dropped.ts";
import { isArray, isRecord } from "../trace/show.ts";
import type { Trace } from "../trace/trace.ts";
import { encode } from "../values/encode.ts";
import type { Arrow } from "./diagram.ts";
import { shortText } from "./values.ts";

interface Envelope {
  readonly from: string;
  readonly to: string;
  readonly message: Plain;
}

interface InFlight extends Envelope {
  readonly encoding: string;
  readonly sent: number;
}

/** The first word of a step's action. A delivery that drops its message is drawn as a loss. */
export function verbAt(trace: Trace, step: number): string {
  const action = trace[step]?.action ?? null;
  if (action === null) return "";
  return dropText(action, trace[step - 1]?.state ?? null) === "" ? action.name.split(" ", 1).join() : "lose";
}

/** @param laneOf the lane of a node */
export function arrowsOf(trace: Trace, laneOf: (node: string) => number): readonly Arrow[] {
  const arrows: Arrow[] = [];
  const flying: InFlight[] = [];
  const add = (ended: InFlight | undefined, arrived: number | null, how: { isLost?: true; isCopy?: true }): void => {
    if (ended === undefined) return;
    const { from, to, message, sent } = ended;
    const ends = { from: laneOf(from), to: laneOf(to), label: shortText(message), sent, arrived };
    arrows.push({ ...ends, isLost: false, isCopy: false, ...how });
  };
  const end = (at: number, arrived: number | null, how: { isLost?: true }): void => {
    if (at >= 0) add(flying.splice(at, 1)[0], arrived, how);
  };
  for (const [step, { action, state }] of trace.entries()) {
    const kind = verbAt(trace, step);
    const taken = envelopeOf(action?.details);
    const at = taken === null ? -1 : indexOf(flying, encode(taken));
    const now = envelopesIn(state["network"]).map((envelope) => ({ envelope, encoding: encode(envelope) }));
    const isCopy = kind === "duplicate" || (kind === "deliver" && stays(flying[at], flying, now));
    if (kind === "deliver" && !isCopy) end(at, step, {});
    // A forged message is never in flight.
    if (kind === "forge" && taken !== null) add({ ...taken, encoding: "", sent: step }, step, {});
    if (kind === "lose") end(at, step, { isLost: true });
    if (kind === "unsend")
      end(
        flying.findLastIndex(({ encoding }) => encoding === flying[at]?.encoding),
        step,
        { isLost: true },
      );
    // A copy arrives, and the message stays in flight.
    if (isCopy) add(flying[at], step, { isCopy: true });
    // The rest follows from the network's content: of equal messages, those that were sent first are gone first.
    const left = now.map(({ encoding }) => encoding);
    const gone = flying.filter(({ encoding }) => {
      const at = left.indexOf(encoding);
      if (at >= 0) left.splice(at, 1);
      return at < 0;
    });
    for (const message of gone) end(flying.indexOf(message), step, { isLost: true });
    for (const { envelope, encoding } of now) {
      const unexplained = left.indexOf(encoding);
      if (unexplained < 0) continue;
      left.splice(unexplained, 1);
      flying.push({ ...envelope, encoding, sent: step });
    }
  }
  while (flying.length > 0) end(0, null, {});
  return arrows.filter(({ from, to }) => from >= 0 && to >= 0);
}

/**
 * Whether a delivery has left its message in flight, as with unlimited duplication. The step is the receiver's, so only a message
 * of a node to itself can have been sent again.
 */
function stays(
  delivered: InFlight | undefined,
  before: readonly Pick<InFlight, "encoding">[],
  after: readonly Pick<InFlight, "encoding">[],
): boolean {
  if (delivered === undefined || delivered.from === delivered.to) return false;
  const countIn = (all: typeof before): number => all.filter(({ encoding }) => encoding === delivered.encoding).length;
  return countIn(after) >= countIn(before);
}

function indexOf(flying: readonly InFlight[], encoding: string): number {
  return flying.findIndex((message) => message.encoding === encoding);
}

function envelopesIn(network: Plain | undefined): readonly Envelope[] {
  if (network === undefined || !isArray(network)) return [];
  return network.flatMap((item) => envelopeOf(item) ?? []);
}

function envelopeOf(value: Plain | undefined): Envelope | null {
  if (!isRecord(value)) return null;
  const { from, to, message } = value;
  if (typeof from !== "string" || typeof to !== "string" || message === undefined) return null;
  return { from, to, message };
}
