export { findRecordingSpec as findTraceSpec } from "../../catalog/recording-specs.ts";
