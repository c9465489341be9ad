import * as command from "../gate-command.ts";
import type { ExitCode } from "../../exit.ts";

export * from "../gate-command.ts";

/** Also takes the folder of the specs in place of the options. */
export function gateCommand(options: command.GateOptions | string = {}): Promise<ExitCode> {
  return command.gateCommand(typeof options === "string" ? { specs: options } : options);
}
