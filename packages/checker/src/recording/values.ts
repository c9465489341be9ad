import type { Plain } from "@quorate/core";
import { fromJson } from "@quorate/core/recording";
import type { Json } from "@quorate/core/recording";
import { errorText } from "@quorate/core/words";
import { notARecord } from "./deviation.ts";
import type { Place } from "./deviation.ts";

/**
 * The value in a field of a record. The schema does not check values, since each would then be decoded twice.
 *
 * @throws RecordingError if it is not plain data
 */
export function valueAt(json: Json, field: string, { file, line }: Place): Plain {
  try {
    return fromJson(json);
  } catch (error) {
    throw notARecord(file, line, `\n  ${field}: ${errorText(error)}`);
  }
}
