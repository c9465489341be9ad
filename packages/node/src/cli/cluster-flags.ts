/** Reads the arguments of `quorate cluster`. */

import { InvalidArgumentError, Option } from "commander";
import type { Command } from "commander";
import * as z from "zod";
import type { ExitCode } from "../exit.ts";
import { readServeFlags } from "./serve-flags.ts";

const options = z.object({
  size: z.number(),
  dataDir: z.string(),
  basePort: z.number(),
  protocol: z.string().optional(),
  logs: z.boolean().default(false),
  record: z.boolean().default(false),
  trace: z.boolean().default(false),
});

export function addClusterCommand(program: Command, finish: (code: ExitCode) => void): void {
  program
    .command("cluster")
    .description("run a whole cluster on this machine, to try it out, until Ctrl-C")
    .option("--size <n>", "number of members", members, 3)
    .option("--data-dir <folder>", "folder for their data, which the next start uses again", "quorate-cluster")
    .option(
      "--base-port <port>",
      "the first member's client port; its peer port is 1 higher, the next member's ports are 10 higher",
      port,
      2379,
    )
    .option("--protocol <protocol>", "protocol that orders the writes (default: raft)")
    .option("--logs", "show the members' logs")
    .option("--record", "record each member's steps in its data directory, for `quorate-check recording`")
    .addOption(new Option("--trace", "the former name of --record").hideHelp())
    .argument("[flags...]", "flags of quorate serve for every member, after --")
    .addHelpText(
      "after",
      `
Examples:
  npx quorate cluster
  npx quorate cluster --size 5 --logs
  npx quorate cluster --protocol fixed-leader --data-dir fixed-leader
  npx quorate cluster -- --heartbeat-interval 50 --election-timeout 500`,
    )
    .action(async (flags: readonly string[], _options, command: Command) => {
      const { clusterCommand } = await import("./cluster-command.ts");
      const { protocol, ...given } = options.parse(command.opts());
      const ordered = protocol === undefined ? [] : ["--protocol", protocol];
      finish(
        await clusterCommand({ ...given, flags: [...ordered, ...flags] }, (words) => readServeFlags(program, words)),
      );
    });
}

const SIZE_MAX = 9;

function members(text: string): number {
  const size = Number(text);
  if (!/^\d$/.test(text) || size < 1) throw new InvalidArgumentError(`It must be a number from 1 to ${SIZE_MAX}.`);
  return size;
}

/** A port low enough that all members' ports are valid. */
function port(text: string): number {
  const number = Number(text);
  const max = 65_535 - 10 * SIZE_MAX;
  if (!/^\d{1,5}$/.test(text) || number < 1 || number > max) {
    throw new InvalidArgumentError(`It must be a port from 1 to ${max}.`);
  }
  return number;
}
