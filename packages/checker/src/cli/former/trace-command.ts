export { recordingCommand as traceCommand } from "../recording-command.ts";
export type { RecordingOptions as TraceOptions } from "../recording-command.ts";
