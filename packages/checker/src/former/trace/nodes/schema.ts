export { recordingRecord as traceRecord } from "../../../recording/schema.ts";
