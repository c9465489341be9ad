export { isClosed, nodeFiles, recordsOf } from "../../../recording/files.ts";
export type { Located, NodeFiles, RecordingFile as TraceFile } from "../../../recording/files.ts";
