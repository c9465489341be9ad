import * as command from "../list-command.ts";
import type { ExitCode } from "../../exit.ts";

export * from "../list-command.ts";

type Given = Parameters<typeof command.listCommand>;

/** Also takes the options alone. */
export function listCommand(...given: Given | [options: Given[1]]): Promise<ExitCode> {
  return given.length === 1 ? command.listCommand(undefined, given[0]) : command.listCommand(given[0], given[1]);
}
