import { expect, test } from "vitest";
import { EXIT } from "./exit.ts";
import { endOf } from "./failures.ts";
import { RecordingFileError } from "./recording/index.ts";

test("a file that does not fit --record is the user's mistake, and has no stack", () => {
  const message = "Give --record another file.";
  expect(endOf(new RecordingFileError(message))).toEqual({ exitCode: EXIT.configuration, message });
});
