/**
 * Every actual call of a protocol's, a spec's or an observer's function goes through here. The function is called on frozen
 * input, then on a copy of it, and the results must be equal. This catches clocks, randomness, hidden state and mutation where they
 * happen. Results are cached, so in a large search actual calls are rare, and it costs next to nothing.
 */

// oxlint-disable spread/arguments -- only the arguments of one call are passed on to another

import type { Table } from "../engine/table.ts";
import { hasDrawn } from "./chance.ts";
import { copyOf, holdsBytes, keptCopyOf, withOwnBytes } from "./copy.ts";
import { encode, NotPlainError } from "./encode.ts";
import { isEqual } from "./equal.ts";
import type { FieldOrders } from "./field-orders.ts";
import { hasMetBytes } from "./hash.ts";
import { callAgain, differenceText } from "./second-call.ts";

/** An error in a spec or a protocol. It ends the search, and the report shows the path to it. */
export class SpecError extends Error {
  override readonly name: string = "SpecError";
}

export class ImpureError extends SpecError {
  override readonly name = "ImpureError";
  readonly functionName: string;
  readonly what: string;
  readonly input: string;

  constructor(functionName: string, what: string, input: string) {
    super(`${functionName} is not pure: ${what}${onInput(input)}`);
    this.functionName = functionName;
    this.what = what;
    this.input = input;
  }

  /** The error again, from its fields. */
  static of({ functionName, what, input }: Pick<ImpureError, "functionName" | "what" | "input">): ImpureError {
    return new ImpureError(functionName, what, input);
  }
}

export class EvaluationError extends SpecError {
  override readonly name = "EvaluationError";

  constructor(functionName: string, cause: unknown, input: string) {
    const reason = cause instanceof Error ? `${cause.name}: ${cause.message}` : String(cause);
    super(`${functionName} threw ${reason}${isOfNodeDown(reason) ? NODE_DOWN : ""}${onInput(input)}`, { cause });
  }
}

const NODE_DOWN = "\n  The state of a node that is down is null: see its `up` and `disk`.";

/** V8's messages when code reads a part of a state that is null, which only properties get. */
function isOfNodeDown(reason: string): boolean {
  return (
    /^TypeError: Cannot (read properties|destructure property) .*\bnull\b/.test(reason) &&
    /'(durable|volatile)'/.test(reason)
  );
}

/** The function's input for an error, if it had any. Reads of a state are not input. */
function onInput(input: string): string {
  return input === "" ? "" : `\n  on input ${input}`;
}

/** Thrown to restart an evaluation. It is never reported as an error of a function that it passes through. */
export class Restart extends Error {}

/** The maximum length of an input in an error message. */
const INPUT_CHARACTERS_MAX = 2_000;

/**
 * The last function that was called, the time of the call by `performance.now`, and the number of calls so far. An endless loop
 * is reported by this.
 */
export const lastCall: { name: string; at: number; count: number } = { name: "", at: 0, count: 0 };

export function noteCall(functionName: string): void {
  lastCall.name = functionName;
  lastCall.at = performance.now();
  lastCall.count++;
}

/**
 * Calls `call` twice and returns the first result. The second call gets copies that may be changed, see `copyOf`, as a network
 * or a disk would return them.
 *
 * @param inputs the call's arguments, already frozen
 * @param check checks the first result; its errors are reported as the call's. The second result must be equal anyway
 * @param orders notes if the result depends on the order of fields, which is an error only if that order varies
 * @throws ImpureError if the results differ or an input was changed
 * @throws EvaluationError if the call throws, or its results differ and are not plain
 */
export function callTwice<I extends readonly unknown[], T>(
  functionName: string,
  inputs: I,
  call: (...inputs: I) => T,
  { check, orders }: { readonly check?: (result: T) => void; readonly orders?: FieldOrders } = {},
): T {
  const copies = inputs.map(keptCopyOf) as readonly unknown[] as I;
  const first = callOnce(functionName, inputs, call, check);
  if (hasMetBytes() && inputs.some(holdsBytes) && !isEqual(inputs, copies)) {
    throw new ImpureError(functionName, "it changes a byte string of its input", show(copies));
  }
  const second = attempt(functionName, inputs, () =>
    callAgain(
      () => call(...copies),
      (result) => isEqual(first, result),
    ),
  );
  if (isEqual(first, second)) {
    if (orders !== undefined) callUneven(functionName, inputs, call, first, orders);
    return first;
  }
  if (!isEqual(inputs, copies)) {
    const difference = firstDifference(showAll(inputs), showAll(copies));
    throw new ImpureError(functionName, `it changes its input in place: ${difference}`, show(inputs));
  }
  const { why, difference } = differing(functionName, inputs, call, [first, second]);
  const error = new ImpureError(functionName, `${why}: ${difference}`, show(inputs));
  if (why !== ON_ORDER || orders === undefined) throw error;
  orders.noteDependence(error);
  return first;
}

/** The first call of `callTwice`. Alone, it trusts the function to be pure. */
export function callOnce<I extends readonly unknown[], T>(
  functionName: string,
  inputs: I,
  call: (...inputs: I) => T,
  check?: (result: T) => void,
): T {
  noteCall(functionName);
  return attempt(functionName, inputs, () => {
    const result = givenAtOnce(call(...inputs));
    check?.(result);
    // Byte arrays can't be frozen. If the function reuses one, it would change the stored value.
    return hasMetBytes() ? withOwnBytes(result) : result;
  });
}

/** Further calls, if the input has records that the function could compare by their orders: see `FieldOrders.unevenCopiesOf`. */
function callUneven<I extends readonly unknown[], T>(
  functionName: string,
  inputs: I,
  call: (...inputs: I) => T,
  first: T,
  orders: FieldOrders,
): void {
  for (const uneven of orders.unevenCopiesOf(inputs)) {
    const other = attempt(functionName, uneven, () => call(...uneven));
    if (isEqual(first, other)) continue;
    const difference = attempt(functionName, inputs, () => firstDifference(encode(first), encode(other)));
    orders.noteDependence(new ImpureError(functionName, `${ON_ORDER}: ${difference}`, show(inputs)));
  }
}

/**
 * Returns the result of a spec's function, unless that is async. The search does not wait for it, and an error in it would end the
 * process.
 *
 * @throws TypeError if the result is a promise
 */
export function givenAtOnce<T>(result: T): T {
  if (!(result instanceof Promise)) return result;
  result.catch(() => {});
  throw new TypeError("it returned a promise, and can't be async");
}

/** @throws TypeError unless a property has returned true or false */
export function givenBoolean(result: unknown): boolean {
  if (typeof givenAtOnce(result) === "boolean") return result as boolean;
  throw new TypeError(`it returned ${kindOf(result)} instead of true or false`);
}

function kindOf(value: unknown): string {
  if (typeof value === "string") return `the text ${JSON.stringify(value)}`;
  if (typeof value === "function") return "a function";
  if (typeof value !== "object" || value === null) return String(value);
  return Array.isArray(value) ? "a list" : "a record";
}

/** Reasons why a function gives another result for a copy of its input. */
export const ON_IDENTITY: string =
  "it compares records or lists by identity (===, includes, indexOf, a Set or a Map of them), and gives another result for an " +
  "equal copy of its input, as after a message or a restart; isEqual compares the content";
export const ON_ORDER: string =
  "its result depends on the order of a record's fields, though equal records have several";

/** Why a function gave another result for a copy of its input, and the difference. Checks whether the copy is the reason. */
function differing<I extends readonly unknown[], T>(
  functionName: string,
  inputs: I,
  call: (...inputs: I) => T,
  [first, second]: readonly [T, T],
): { readonly why: string; readonly difference: string } {
  return attempt(functionName, inputs, () => {
    const difference = firstDifference(encode(first), encode(second));
    const isSteady =
      inputs.length > 0 && !hasDrawn() && isEqual(call(...copyOf(inputs)), second) && isEqual(call(...inputs), first);
    const isOnOrder = isSteady && isEqual(call(...copyOf(inputs, "same")), first);
    return { why: isOnOrder ? ON_ORDER : isSteady ? ON_IDENTITY : differenceText(), difference };
  });
}

/** Interns a result of `functionName`. If it is not plain, that function is reported. */
export function internResult<T>(
  functionName: string,
  inputs: readonly unknown[],
  table: Table<T>,
  result: T,
  earlier: unknown = null,
): number {
  return attempt(functionName, inputs, () => table.intern(result, earlier));
}

/**
 * Interns a value made from a result of `functionName`. If it is not plain, the error describes the result itself.
 *
 * @param result the part of the result that `made` contains, in the function's terms
 */
export function internChecked<T>(
  functionName: string,
  inputs: readonly unknown[],
  table: Table<T>,
  made: T,
  result: unknown,
  earlier: unknown = null,
): number {
  try {
    return table.intern(made, earlier);
  } catch (error) {
    if (error instanceof NotPlainError) attempt(functionName, inputs, () => encode(result));
    throw blamed(functionName, inputs, error);
  }
}

/** Calls `functionName`. Reports everything thrown as that function's error, including errors of `insist` that it caught. */
export function attempt<T>(functionName: string, inputs: readonly unknown[], call: () => T): T {
  // A property may call a projection, which is another function.
  const ofCaller = insisted;
  insisted = null;
  let result: T;
  try {
    result = call();
  } catch (error) {
    const cause = insisted ?? error;
    insisted = ofCaller;
    throw blamed(functionName, inputs, cause);
  }
  // It may have been set during the call.
  const caught = insisted as Error | null;
  insisted = ofCaller;
  if (caught !== null) throw blamed(functionName, inputs, caught);
  return result;
}

let insisted: Error | null = null;

/** Throws an error that is reported for the running function even if that catches it. */
export function insist(error: Error): never {
  insisted ??= error;
  throw error;
}

/** Turns an error from a call of `functionName`, or from the check of its result, into that function's error. */
function blamed(functionName: string, inputs: readonly unknown[], error: unknown): unknown {
  if (error instanceof Restart || error instanceof ImpureError || error instanceof EvaluationError) return error;
  if (error instanceof NotPlainError) {
    const why = new TypeError(`its result is not plain data: ${error.message}`);
    return new EvaluationError(functionName, why, show(inputs));
  }
  if (error instanceof TypeError && isMutationOfFrozen(error)) {
    return new ImpureError(functionName, `it changes its input (${error.message})`, show(inputs));
  }
  return new EvaluationError(functionName, error, show(inputs));
}

/** V8's messages when code assigns to, adds to or deletes from a frozen object. */
function isMutationOfFrozen(error: TypeError): boolean {
  return /read only property|not extensible|Cannot delete property|Cannot redefine property/.test(error.message);
}

/** The place where two texts begin to differ, with an excerpt of each. */
export function firstDifference(first: string, second: string): string {
  let at = 0;
  while (at < first.length && first[at] === second[at]) at++;
  const from = Math.max(0, at - 40);
  const excerpt = (text: string): string =>
    `${from > 0 ? "…" : ""}${text.slice(from, at + 40)}${at + 40 < text.length ? "…" : ""}`;
  return `${excerpt(first)} and then ${excerpt(second)}`;
}

/** Inputs for an error message, in a bounded length. */
export function show(inputs: readonly unknown[]): string {
  const text = showAll(inputs);
  return text.length > INPUT_CHARACTERS_MAX ? `${text.slice(0, INPUT_CHARACTERS_MAX)}…` : text;
}

function showAll(inputs: readonly unknown[]): string {
  return inputs.map((input) => showOne(input)).join(", ");
}

function showOne(input: unknown): string {
  try {
    return encode(input);
  } catch (error) {
    // Only for display: values without an encoding are described rather than left out.
    return error instanceof NotPlainError ? `(${error.message})` : String(error);
  }
}
