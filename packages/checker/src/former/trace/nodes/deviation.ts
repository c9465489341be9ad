export { Deviation, placeText, RecordingError as TraceError } from "../../../recording/deviation.ts";
export type { DeviationKind, Place } from "../../../recording/deviation.ts";
