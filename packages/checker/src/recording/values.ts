import type { Plain } from "@quorate/core";
import { fromJson } from "@quorate/core/recording";
import type { Json } from "@quorate/core/recording";
import { errorText } from "@quorate/core/words";
import { notARecord } from "./deviation.ts";
import type { Place } from "./deviation.ts";

/** Deeper than any protocol's values. Much deeper ones would overflow the stack when their digest is computed. */
const NESTING_MAX = 1000;

/**
 * The value in a field of a record. The schema does not check values, since each would then be decoded twice.
 *
 * @throws RecordingError if it is not plain data
 */
export function valueAt(json: Json, field: string, { file, line }: Place): Plain {
  try {
    if (isDeeper(json, NESTING_MAX)) throw new RangeError(`It is nested more than ${NESTING_MAX} deep.`);
    return fromJson(json);
  } catch (error) {
    throw notARecord(file, line, `\n  ${field}: ${errorText(error)}`);
  }
}

function isDeeper(json: Json, depth: number): boolean {
  if (typeof json !== "object" || json === null) return false;
  return depth === 0 || Object.values(json).some((part) => isDeeper(part, depth - 1));
}
