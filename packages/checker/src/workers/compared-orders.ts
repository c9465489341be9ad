/** Compares the orders of fields that several searches have met, see `FieldOrders`. */

import type { FieldOrders, OrdersSeen } from "../values/field-orders.ts";
import { Hasher } from "../values/hash.ts";
import { ImpureError } from "../values/purity.ts";

/** `orders` has three words for each value of a search: its fingerprint, and a hash of the order of its fields. */
export interface OrdersOfPart extends OrdersSeen {
  readonly orders: Int32Array;
}

/** Goes through all values of a search. */
export function ordersOf(fieldOrders: FieldOrders): OrdersOfPart {
  const { tables } = fieldOrders;
  const orders = new Int32Array(3 * tables.reduce((sum, { values }) => sum + values.length, 0));
  const hasher = new Hasher(0, false);
  let at = 0;
  for (const { values, lo, hi } of tables) {
    for (const [id, value] of values.entries()) {
      hasher.hash(namesIn(value));
      orders.set([lo[id] as number, hi[id] as number, hasher.lo], at);
      at += 3;
    }
  }
  return { ...fieldOrders.save(), orders };
}

/** The error that a single search would have found, if any. Each of several may have met a value in only one of its orders. */
export function faultAmong(parts: readonly OrdersOfPart[]): ImpureError | null {
  const dependent = parts.find((part) => part.dependent !== null)?.dependent ?? null;
  if (dependent === null) return null;
  return parts.some(({ isVarying }) => isVarying) || hasOtherOrders(parts) ? ImpureError.of(dependent) : null;
}

function hasOtherOrders(parts: readonly OrdersOfPart[]): boolean {
  const known = new Map<string, number | undefined>();
  for (const { orders } of parts) {
    for (let at = 0; at < orders.length; at += 3) {
      const fingerprint = `${orders[at]} ${orders[at + 1]}`;
      const order = orders[at + 2];
      if ((known.get(fingerprint) ?? order) !== order) return true;
      known.set(fingerprint, order);
    }
  }
  return false;
}

/** The names of all fields in a value, in their order. */
function namesIn(value: unknown): string {
  if (typeof value !== "object" || value === null || value instanceof Uint8Array) return "";
  if (Array.isArray(value)) return value.map(namesIn).join("");
  const fields = Object.entries(value).filter(([, field]) => field !== undefined);
  return `{${fields.map(([name, field]) => JSON.stringify(name) + namesIn(field)).join()}}`;
}
