/** Reads the command line, calls the commands, and turns errors into exit codes. */

import { Command, CommanderError } from "commander";
import { didYouMean } from "@quorate/core/words";
import { config } from "zod";
import { version } from "../version.ts";
import { addClusterCommand } from "./cluster-flags.ts";
import { addConnectionFlags, connectionOf } from "./connection-flags.ts";
import { EXIT, UserError } from "../exit.ts";
import type { ExitCode } from "../exit.ts";
import { warnOfRepeatedFlags } from "./repeated-flags.ts";
import { RESTORE_FLAGS } from "./restore-flags.ts";
import type { Start } from "./serve-command.ts";
import { addServeFlags, serveWords } from "./serve-flags.ts";

const EXIT_CODES = `
Exit codes:
  0 success           1 refused by the cluster   64 wrong usage      65 damaged or wrong file
  69 no answer        70 internal error          71 system error (such as a port in use)
  74 disk error       77 removed from the cluster                    78 configuration error`;

// By default zod generates code for each schema. That takes longer than it saves, since a command checks few values with each.
config({ jitless: true });

let announceServing: (start: Start) => void = () => undefined;
/** Resolves once this process serves clients as a member. */
export const serving: Promise<Start> = new Promise((resolve) => {
  announceServing = resolve;
});
export { withUsualFlags } from "../v8-flags.ts";

// Each command is loaded when it is called, since gRPC and other modules would slow down help.
const memberCommands = () => import("./member-command.ts");
const snapshotCommands = () => import("./snapshot-command.ts");

const program = new Command("npx quorate")
  .description("A replicated key-value store with etcd's client API: etcdctl works with it.")
  .version(version, "-V, --version", "print the version")
  .exitOverride()
  .configureOutput({ outputError: (text, write) => write(text.replace(/^error:/, "quorate:")) })
  .showHelpAfterError("(npx quorate --help shows the commands, with examples)")
  .helpCommand("help [command]", "show a command's arguments and flags")
  .addHelpText(
    "after",
    `
Examples:
  npx quorate cluster                                  three members on this machine, to try it out
  etcdctl --endpoints 127.0.0.1:2379 put a 1           write with etcd's client
  npx quorate serve --name a --data-dir /var/lib/a     one member, a cluster of its own
  npx quorate status --endpoints 127.0.0.1:2379        the state of each member
  npx quorate move-leader m2                           make another member the leader
  npx quorate snapshot save backup.snapshot            all data in one file
${EXIT_CODES}`,
  );

addServeFlags(program.command("serve").description("run a member of a cluster, until SIGTERM or Ctrl-C"))
  .addHelpText(
    "after",
    `
Each flag can also be a variable (QUORATE_DATA_DIR for --data-dir), or be set in the file. A flag overrides a variable, and a
variable the file.

Examples:
  npx quorate serve --name a --data-dir a.quorate
  npx quorate serve --name a --listen-peer-urls https://10.0.0.1:2380 --listen-client-urls https://10.0.0.1:2379 \\
    --initial-cluster a=https://10.0.0.1:2380,b=https://10.0.0.2:2380,c=https://10.0.0.3:2380 \\
    --cert-file a.crt --key-file a.key --peer-cert-file a.crt --peer-key-file a.key \\
    --peer-trusted-ca-file ca.crt --peer-client-cert-auth
  npx quorate serve --config-file a.yaml`,
  )
  .action(async (_options, command: Command) => {
    (await import("./before-serving.ts")).beforeServing();
    // The last one is for the end: by then an update may have replaced the files.
    const [{ serveCommand }] = await Promise.all([import("./serve-command.ts"), import("../failures.ts")]);
    finish(await serveCommand(serveWords(command), announceServing));
  });

addClusterCommand(program, finish);

addConnectionFlags(program.command("status").description("show the state of each member"))
  .option("--json", "print JSON")
  .action(async (options: Json, command: Command) =>
    finish(await (await import("./status-command.ts")).statusCommand(connectionOf(command), isJson(options))),
  );

const member = program.command("member").description("list and change the members of the cluster");

addConnectionFlags(member.command("list").description("the members, and whether they have started"))
  .option("--json", "print JSON")
  .action(async (options: Json, command: Command) =>
    finish(await (await memberCommands()).memberListCommand(connectionOf(command), isJson(options))),
  );

addConnectionFlags(member.command("add").description("add a member, and print how to start it"))
  .argument("<name>", "the new member's name")
  .requiredOption("--peer-urls <urls>", "URLs at which the others will reach it")
  .option("--learner", "as a learner: without a vote until it is promoted")
  .action(async (name: string, options: { readonly peerUrls: string; readonly learner?: boolean }, command: Command) =>
    finish(
      await (
        await memberCommands()
      ).memberAddCommand(connectionOf(command), name, options.peerUrls, options.learner ?? false),
    ),
  );

addConnectionFlags(member.command("remove").description("remove a member, which then exits"))
  .argument("<id or name>")
  .action(async (word: string, _options, command: Command) =>
    finish(await (await memberCommands()).memberRemoveCommand(connectionOf(command), word)),
  );

addConnectionFlags(member.command("update").description("change the URLs at which the others reach a member"))
  .argument("<id or name>")
  .requiredOption("--peer-urls <urls>", "URLs at which the others reach it")
  .action(async (word: string, options: { readonly peerUrls: string }, command: Command) =>
    finish(await (await memberCommands()).memberUpdateCommand(connectionOf(command), word, options.peerUrls)),
  );

addConnectionFlags(member.command("promote").description("make a learner a voter"))
  .argument("<id or name>")
  .action(async (word: string, _options, command: Command) =>
    finish(await (await memberCommands()).memberPromoteCommand(connectionOf(command), word)),
  );

addConnectionFlags(
  program.command("move-leader").description("make another member the leader, before this one is stopped"),
)
  .argument("<id or name>", "the new leader")
  .action(async (word: string, _options, command: Command) =>
    finish(await (await memberCommands()).moveLeaderCommand(connectionOf(command), word)),
  );

addConnectionFlags(
  program
    .command("failover")
    .description("replace a lost leader, where the protocol does not do so by itself (--protocol fixed-leader)"),
)
  .option("--force", "also replace a leader that answers")
  .action(async (options: { readonly force?: boolean }, command: Command) =>
    finish(
      await (await import("./failover-command.ts")).failoverCommand(connectionOf(command), options.force ?? false),
    ),
  );

const snapshot = program.command("snapshot").description("save all data in a file, restore or inspect such a file");

addConnectionFlags(snapshot.command("save").description("save a member's data"))
  .argument("<file>")
  .action(async (file: string, _options, command: Command) =>
    finish(await (await snapshotCommands()).snapshotSaveCommand(connectionOf(command), file)),
  );

snapshot
  .command("status")
  .description("show the content of a snapshot, and whether it is complete")
  .argument("<file>")
  .option("--json", "print JSON")
  .action(async (file: string, options: Json) =>
    finish(await (await snapshotCommands()).snapshotStatusCommand(file, isJson(options))),
  );

addServeFlags(
  snapshot
    .command("restore")
    .description("create a member's data directory for a new cluster from a snapshot")
    .argument("<file>"),
  RESTORE_FLAGS,
)
  .addHelpText(
    "after",
    `
Do this on each member, with the same file, --initial-cluster and --initial-cluster-token. Then start them with the same flags.

Example:
  npx quorate snapshot restore backup.snapshot --name a --data-dir a.quorate \\
    --initial-cluster a=http://127.0.0.1:2380,b=http://127.0.0.1:2381 --initial-advertise-peer-urls http://127.0.0.1:2380`,
  )
  .action(async (file: string, _options, command: Command) =>
    finish(await (await import("./restore-command.ts")).snapshotRestoreCommand(file, serveWords(command, 1))),
  );

program
  .command("recording")
  .alias("trace")
  .description("summarise a member's recording, written with --record")
  .argument("<file>", "the first file; later ones are found automatically")
  .option("--json", "print JSON")
  .action(async (file: string, options: Json) =>
    finish(await (await import("./recording-command.ts")).recordingCommand(file, isJson(options))),
  );

warnOfRepeatedFlags(program);

// Reports an unknown command by its name; commander would only say that there are too many arguments.
program.allowExcessArguments().action((_options, { args: [word] }: Command) => {
  if (word === undefined) return program.help({ error: true });
  const names = program.commands.map((command) => command.name());
  const near = didYouMean(word, names);
  throw new UserError(
    EXIT.usage,
    `There is no command ${word}.${near === "" ? ` The commands are ${names.join(", ")}.` : near}`,
  );
});

// Deprecation warnings are for developers.
process.noDeprecation = true;

// gRPC can't cancel an attempt to connect, which would keep the process running for minutes if that machine is off.
let isClient = false;
program.hook("preAction", (_program, { options }) => {
  isClient = options.some(({ long }) => long === "--endpoints");
});

/** Resolves once the command has ended, with `process.exitCode` set. */
export const ended: Promise<unknown> = program
  .parseAsync()
  .catch(async (error: unknown) => {
    if (error instanceof CommanderError) {
      finish(error.exitCode === 0 ? EXIT.ok : EXIT.usage);
      return;
    }
    const { endOf } = await import("../failures.ts");
    const { exitCode, message } = endOf(error);
    process.stderr.write(`quorate: ${message}\n`);
    finish(exitCode);
  })
  .then(() => {
    if (isClient) exitAfterOutput();
  });

type Json = { readonly json?: boolean };

function isJson({ json = false }: Json): boolean {
  return json;
}

function exitAfterOutput(): void {
  setInterval(() => {
    if (process.stdout.writableLength + process.stderr.writableLength === 0) process.exit();
  }, 1).unref();
}

function finish(code: ExitCode): void {
  process.exitCode = code;
}
