export * from "../../engine/reads.ts";
export { Recorder } from "../../engine/recorder.ts";
export type { Guide, Log } from "../../engine/recorder.ts";
export { EMPTY_TUPLE, Tuples } from "../../engine/tuples.ts";
