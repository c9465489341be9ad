/**
 * Finds the specs for recordings of running nodes: the files `recording.ts` below the folder of specs, or the same in JavaScript. Their
 * former name is `trace.ts`.
 */

import { EXIT, UserError } from "../exit.ts";
import type { RecordingSpec } from "../recording/recording-spec.ts";
import { exportsOf } from "./exported.ts";
import { filesNamed, scriptsNamed } from "./files.ts";
import { hintOnOwnSpecs } from "./installed-specs.ts";

/**
 * The recording spec for the protocol of that name.
 *
 * @throws UserError if there is none, or more than one
 */
export async function findRecordingSpec(root: string, protocol: string): Promise<RecordingSpec> {
  const exported = await exportsOf(
    [...scriptsNamed(root, "recording"), ...filesNamed(root, ["trace.ts"])],
    "recording",
  );
  const found = exported.map(({ file, value }) => ({ file, spec: asRecordingSpec(file, value) }));
  const fitting = found.filter(({ spec }) => spec.protocol.name === protocol);
  const [first, second] = fitting;
  if (first === undefined) {
    const names = found.map(({ spec }) => spec.protocol.name).join(", ");
    throw new UserError(
      EXIT.load,
      `No recording.ts below ${root} is for the protocol ${protocol}; there is ${names === "" ? "none" : names}.${hintOnOwnSpecs(root)}`,
    );
  }
  if (second !== undefined) {
    throw new UserError(EXIT.load, `Both ${first.file} and ${second.file} are for the protocol ${protocol}.`);
  }
  return first.spec;
}

function asRecordingSpec(file: string, value: unknown): RecordingSpec {
  if (typeof value === "object" && value !== null && "kind" in value && value.kind === "recording")
    return value as RecordingSpec;
  throw new UserError(EXIT.load, `${file} must end in \`export default recordingSpec({ ... })\`.`);
}
