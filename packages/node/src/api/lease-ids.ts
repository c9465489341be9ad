import { randomBytes } from "node:crypto";
import type { LeaseId } from "../store/types.ts";

export function randomLeaseId(): LeaseId {
  // 63 random bits. 0 is not a valid id.
  return (randomBytes(8).readBigUInt64BE() >> 1n || 1n).toString();
}

/** Only such ids are granted. */
export function isPositive(id: LeaseId): boolean {
  return id !== "0" && !id.startsWith("-");
}
