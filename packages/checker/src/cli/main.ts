/** Reads the command line, calls the commands, and turns errors into exit codes. */

import { Command, CommanderError } from "commander";
import { didYouMean } from "@quorate/core/words";
import { SpecError } from "../values/purity.ts";
import { EXIT, UserError } from "../exit.ts";
import type { ExitCode } from "../exit.ts";
import { compareCommand } from "./compare-command.ts";
import type { CompareOptions } from "./compare-command.ts";
import type { ExploreOptions } from "./explore-command.ts";
import {
  collect,
  duration,
  natural,
  patterns,
  portNumber,
  positive,
  rejectFlagsAsValues,
  specsFolder,
  workers,
} from "./flag-values.ts";
import { gateCommand } from "./gate-command.ts";
import type { GateOptions } from "./gate-command.ts";
import { initCommand } from "./init-command.ts";
import { listCommand } from "./list-command.ts";
import { mergeCommand } from "./merge-command.ts";
import { mutantsCommand } from "./mutants-command.ts";
import type { MutantsOptions } from "./mutants-command.ts";
import { rejectInputAsOutput } from "./output-files.ts";
import type { OutputFiles } from "./output-files.ts";
import { replayCommand } from "./replay-command.ts";
import type { ReplayOptions } from "./replay-command.ts";
import { runCommand } from "./run-command.ts";
import type { RunOptions } from "./run-command.ts";
import { readShard, ShardRun } from "../gate/shard.ts";
import type { ShardOptions } from "../gate/shard.ts";
import { simulateCommand } from "./simulate-command.ts";
import type { SimulateOptions } from "./simulate-command.ts";
import { commandLine } from "../report/command-line.ts";
import { blameUncaught } from "../uncaught.ts";
import { version } from "../version.ts";
import { flushed } from "../report/stdout.ts";
import { logToStderr } from "../workers/thread.ts";
import { recordingCommand } from "./recording-command.ts";
import type { RecordingOptions } from "./recording-command.ts";

const EXIT_CODES = `
Exit codes:
  0 all hold            10 not as expected     11 deadlock          12 safety violation
  2 a limit was hit     64 wrong usage         75 the spec threw, is not pure, or assumes too much
  150 a spec could not be loaded               153 system error`;

/** The commands that do several models or mutants; the gate is the program itself. */
const WITH_MODELS: readonly string[] = ["npx quorate-check", "run", "mutants"];
/** The commands whose work can be divided among machines. */
const DIVISIBLE: readonly string[] = [...WITH_MODELS, "simulate"];

const program = new Command("npx quorate-check")
  .description("Explores every state of bounded models of protocols and checks their properties.")
  .version(version, "-V, --version", "print the version")
  .exitOverride()
  .configureOutput({ outputError: (text, write) => write(text.replace(/^error:/, "quorate-check:")) })
  .showHelpAfterError("(npx quorate-check --help shows the commands, with examples)")
  .configureHelp({ showGlobalOptions: true })
  .helpCommand("help [command]", "show a command's arguments and flags")
  .option("--specs <folder>", "folder of the specs (default: the folder specs, here or above)", specsFolder)
  .option("--shard <part/parts>", "do only this part of all models, mutants or random runs, for example 2/5", readShard)
  .option(
    "--grep <pattern>",
    "do only the gate's models and mutants whose names match this regular expression",
    patterns,
  )
  .option("--full", "explore all models of the gate in full, also where it would reduce them")
  .option("--results <file>", "save the results in this file, for `quorate-check merge`")
  .option("--junit <file>", "save the results in this file, in the format of JUnit, for a CI server")
  .hook("preAction", (_program, command) => {
    const { shard, results, full, grep, junit } = command.optsWithGlobals<GateOptions>();
    rejectFlagsAsValues([program, command]);
    rejectInputAsOutput(command.optsWithGlobals<OutputFiles>(), command.name(), command.args);
    if (command.opts<{ json?: true }>().json) logToStderr();
    if (junit !== undefined && ![...WITH_MODELS, "merge"].includes(command.name())) {
      throw new UserError(EXIT.usage, `--junit is for the gate, run, mutants and merge, not for ${command.name()}.`);
    }
    if ((full ?? grep) !== undefined && command !== program) {
      throw new UserError(EXIT.usage, `${full ? "--full" : "--grep"} is for the gate, not for ${command.name()}.`);
    }
    if ((shard === undefined && results === undefined) || DIVISIBLE.includes(command.name())) return;
    throw new UserError(
      EXIT.usage,
      `--shard and --results are for the gate, run, simulate and mutants, not for ${command.name()}.`,
    );
  })
  .addHelpText(
    "after",
    `
Examples:
  npx quorate-check                                         the gate: every spec's models, every mutant
  npx quorate-check init                                    a first spec of your own
  npx quorate-check list                                    all specs and models
  npx quorate-check run paxos/single-decree                 the spec's gate models
  npx quorate-check run reference/paxos-register --set clients=3
  npx quorate-check run ./my-spec.ts --max-states 1000000   a spec of your own, by its path
  npx quorate-check explore ./my-spec.ts                    its states in the browser, step by step
  npx quorate-check simulate ./my-spec.ts                   random runs, if the search does not end
  npx quorate-check mutants paxos --show                    the bug zoo of Paxos, with traces
  npx quorate-check mutants raft --guards                   Raft without each of its guards
  npx quorate-check replay traces/some.itf.json             a counterexample, run again
  npx quorate-check compare                                 the same scenarios through every protocol
  npx quorate-check recording n1.ndjson n2.ndjson n3.ndjson  what running nodes did
${EXIT_CODES}`,
  );

program
  .command("init")
  .description("write a first spec, which runs at once")
  .argument("[name]", "the spec's name, which becomes a folder below specs", "election")
  .action((name: string, _options, command: Command) => finish(initCommand(name, command.optsWithGlobals())));

program
  .command("list")
  .description("the specs, their models, parameters and bounds")
  .argument("[spec]", "only this spec, or all specs of a folder")
  .option("--json", "print one JSON object for each spec")
  .action(async (word: string | undefined, _options, command: Command) =>
    finish(await listCommand(word, command.optsWithGlobals())),
  );

program
  .command("run")
  .description("run specs: all gate models of each, one model, or one choice of parameters")
  .argument("<spec[:model]...>", "names from `npx quorate-check list`, a folder of names, or the path of a .ts file")
  .option("--set <name=value>", "set one or more parameters", collect)
  .option("--max-states <n>", "stop after this many distinct states", positive)
  .option("--max-depth <n>", "expand no state deeper than this (initial states have depth 1)", positive)
  .option("--time-limit <duration>", "stop after, for example, 500ms, 60s, 5m or 1h", duration)
  .option("--seed <n>", "use another hash: if the counts stay the same, there was very likely no collision", natural)
  .option("--json", "print one JSON object for each model on standard output, everything else on standard error")
  .option("--trace <file>", "save the counterexample in this file")
  .option("--html <file>", "save it as a picture, a page for the browser (default: beside the trace)")
  .option("--svg <file>", "save it as a picture for documents")
  .option("--mermaid <file>", "save it as a Mermaid sequence diagram, for Markdown")
  .option("--continue", "find all violated properties, each with its shortest counterexample")
  .option("--checkpoint <file>", "save the search between levels, and go on from there if the file exists")
  .option("--disk <folder>", "when the memory is full, go on in files in this folder: slower, with the same results")
  .option("--symmetry", "explore one state in place of all that differ only in names declared as interchangeable")
  .option("--reduce", "leave out messages that can't change anything any more: fewer states, the same verdicts")
  .option("--workers <n>", "number of threads that share the states of each model (default: 1)", workers)
  .addHelpText(
    "after",
    `
Examples:
  npx quorate-check run paxos/single-decree
  npx quorate-check run reference/paxos-register:3-clients --json
  npx quorate-check run reference/two-phase-commit --set managers=6
  npx quorate-check run ./my-spec.ts --set nodes=3 --set crashes=1 --time-limit 60s --trace bug.itf.json

Types are not checked here. Your project's tsc finds a misspelt field of a spec, and so does one of these:
  npx --package typescript tsc --noEmit --strict my-spec.ts   in a project without tsconfig.json
  npx tsc -p tools/tsconfig.own-specs.json                    in the root of a clone of Quorate`,
  )
  .action(async (words: string[], _options, command: Command) =>
    finishSaving(command.optsWithGlobals<RunOptions>(), (options) => runCommand(words, options)),
  );

program
  .command("simulate")
  .description("random runs of one model, for a state space that no search ends; finds bugs and proves nothing")
  .argument("<spec[:model]...>", "a name from `npx quorate-check list`, or the path of a .ts file")
  .option("--set <name=value>", "set one or more parameters", collect)
  .option("--runs <n>", "stop after this many runs; with --shard, of all parts together", positive)
  .option("--max-depth <n>", "end each run after this many states (default: 501)", positive)
  .option("--time-limit <duration>", "stop after, for example, 60s, 5m or 1h (default without --runs: 60s)", duration)
  .option("--seed <n>", "of the first run; each further run has the next number (default: 0)", natural)
  .option("--json", "print one JSON object on standard output, everything else on standard error")
  .option("--trace <file>", "save the counterexample in this file")
  .option("--html <file>", "save it as a picture, a page for the browser (default: beside the trace)")
  .option("--svg <file>", "save it as a picture for documents")
  .option("--mermaid <file>", "save it as a Mermaid sequence diagram, for Markdown")
  .addHelpText(
    "after",
    `
Examples:
  npx quorate-check simulate raft/crash-recovery --set nodes=5 --time-limit 5m
  npx quorate-check simulate ./my-spec.ts --runs 100000

On several machines, give each the same flags. Each part has its own seeds, and the whole time limit:
  npx quorate-check simulate ./my-spec.ts --time-limit 1h --shard 1/2 --results one.json
  npx quorate-check simulate ./my-spec.ts --time-limit 1h --shard 2/2 --results two.json
  npx quorate-check merge one.json two.json`,
  )
  .action(async (words: string[], _options, command: Command) =>
    finishSaving(command.optsWithGlobals<SimulateOptions>(), (options) => simulateCommand(words, options)),
  );

program
  .command("explore")
  .description("walk through the states of one model in the browser; jump to witnesses and counterexamples")
  .argument("<spec[:model]...>", "a name from `npx quorate-check list`, or the path of a .ts file")
  .option("--set <name=value>", "set one or more parameters", collect)
  .option("--at <address>", "begin at the state of this address, or of its part after the #")
  .option("--port <n>", "serve the page at this port (default: any free one)", portNumber)
  .option("--no-open", "only print the address of the page, without opening the browser")
  .option("--max-states <n>", "end the search after this many distinct states (default: 5000000)", positive)
  .option("--max-depth <n>", "the search expands no state deeper than this", positive)
  .option("--time-limit <duration>", "end the search after, for example, 60s or 1h (default: 5m)", duration)
  .addHelpText(
    "after",
    `
The page is served on this machine alone. Walking goes on while the search for witnesses and counterexamples runs, and after it.
When the source changes, the new code is loaded, and the page shows where the same path leads now.

Examples:
  npx quorate-check explore ./my-spec.ts
  npx quorate-check explore raft/election --set nodes=3 --no-open --port 8080`,
  )
  .action(async (words: string[], _options, command: Command) => {
    // Its server and its watcher of files would delay all other commands.
    const { exploreCommand } = await import("./explore-command.ts");
    finish(await exploreCommand(words, command.optsWithGlobals<ExploreOptions>()));
  });

program
  .command("replay")
  .description("run a saved counterexample again with the current code")
  .argument("<trace>", "a saved counterexample (.itf.json)")
  .option("--html <file>", "save it as a picture, a page for the browser")
  .option("--svg <file>", "save it as a picture for documents")
  .option("--mermaid <file>", "save it as a Mermaid sequence diagram, for Markdown")
  .option("--emit-test [file]", "write a test for vitest that fails as long as the bug is there, and run nothing")
  .action(async (file: string, _options, command: Command) =>
    finish(await replayCommand(file, command.optsWithGlobals<ReplayOptions>())),
  );

program
  .command("recording")
  .alias("trace")
  .description("check recordings of running nodes (--record) against core and the properties of their protocol")
  .argument(
    "<log...>",
    "the recordings of all nodes of a cluster; the parts FILE.1, FILE.2 and so on are found automatically",
  )
  .option("--json", "one JSON object on standard output; everything else on standard error")
  .option("--html <file>", "save the last events as a picture, a page for the browser")
  .option("--svg <file>", "save them as a picture for documents")
  .option("--mermaid <file>", "save them as a Mermaid sequence diagram, for Markdown")
  .action(async (words: string[], _options, command: Command) =>
    finish(await recordingCommand(words, command.optsWithGlobals<RecordingOptions>())),
  );

program
  .command("compare")
  .description("the same scenarios through every total order protocol, side by side")
  .argument("[protocol...]", "only these protocols")
  .option("--json", "print one JSON object for each scenario")
  .action(async (words: string[], _options, command: Command) =>
    finish(await compareCommand(words, command.optsWithGlobals<CompareOptions>())),
  );

program
  .command("mutants")
  .description("the bug zoo: each mutant, the property that caught it, states, depth, seconds")
  .argument("[spec]", "only the mutants of this spec, or of a folder of specs")
  .option("--guards", "the mutants that each remove one guard, instead of the zoo; not part of the gate")
  .option("--only <id...>", "only these mutants, including those of guards", collect)
  .option("--show", "print each mutant's shortest trace, and save it")
  .addHelpText(
    "after",
    `
Examples:
  npx quorate-check mutants                 the whole zoo
  npx quorate-check mutants paxos --show    the mutants of Paxos, with traces
  npx quorate-check mutants raft --guards   Raft without each of its guards
  npx quorate-check mutants raft/election --only 4`,
  )
  .action(async (word: string | undefined, _options, command: Command) =>
    finishSaving(command.optsWithGlobals<MutantsOptions>(), (options) => mutantsCommand(word, options)),
  );

program
  .command("merge")
  .description("join the results that several machines saved with --shard and --results")
  .argument("<results...>", "the files of all parts")
  .addHelpText(
    "after",
    `
Examples:
  npx quorate-check --shard 1/2 --results one.json      on one machine
  npx quorate-check --shard 2/2 --results two.json      on another
  npx quorate-check merge one.json two.json`,
  )
  .action((files: string[], _options, command: Command) =>
    finishSaving(command.optsWithGlobals<ShardOptions>(), (options) => mergeCommand(files, options)),
  );

// Reports an unknown command by its name; commander would only say that there are too many arguments.
program.allowExcessArguments().action(async (options: GateOptions, { args: [word] }: Command) => {
  if (word !== undefined) throw noSuchCommand(word, options.specs);
  await finishSaving(options, gateCommand);
});

/** How long the process may take to end by itself once the command is done. */
const LINGER_MS = 1_000;

process.on("uncaughtException", (error) => process.exit(exitCodeOf(blameUncaught(error))));
// Node emits this only if it has nothing left to do.
process.on("beforeExit", endWaiting);
process.on("exit", rejectEarlySuccess);
await program.parseAsync().catch((error: unknown) => {
  finish(exitCodeOf(error));
});
process.off("beforeExit", endWaiting).off("exit", rejectEarlySuccess);
const { exitCode } = process;
// A spec's timer may still call `process.exit(0)`, which must not hide a failure.
process.on("exit", () => (process.exitCode ||= exitCode));
// A timer or a socket of a spec would keep the process alive for ever.
setTimeout(() => void flushed().then(() => process.exit()), LINGER_MS).unref();

/** Node would exit with 13 and a warning about the command's own code. */
function endWaiting(): void {
  reportEarlyEnd("awaits a promise that never settles");
  process.exit();
}

/** A CI server would take the exit code 0 for a proof. */
function rejectEarlySuccess(code: number): void {
  if (code === EXIT.ok) reportEarlyEnd("has called process.exit");
}

function reportEarlyEnd(cause: string): void {
  process.stderr.write(
    `quorate-check: The spec's code ${cause}, so the command ends without a verdict. Remove that.\n`,
  );
  finish(EXIT.evaluation);
}

function finish(code: ExitCode): void {
  process.exitCode = code;
}

/** Runs a command that takes `--results` or `--junit`. */
async function finishSaving<Options extends ShardOptions>(
  options: Options,
  command: (options: Options) => ExitCode | Promise<ExitCode>,
): Promise<void> {
  finish(await ShardRun.savingLoadError(options, () => command(options)));
}

/** Prints an error for the user, and returns the exit code. */
function exitCodeOf(error: unknown): ExitCode {
  if (error instanceof CommanderError) return error.exitCode === 0 ? EXIT.ok : EXIT.usage;
  if (error instanceof UserError) {
    process.stderr.write(`quorate-check: ${error.message}\n`);
    return error.exitCode;
  }
  if (error instanceof SpecError) {
    process.stderr.write(`quorate-check: ${error.message}\n`);
    return EXIT.evaluation;
  }
  process.stderr.write(
    `quorate-check: an internal error: ${error instanceof Error ? (error.stack ?? error.message) : String(error)}\n`,
  );
  return EXIT.system;
}

function noSuchCommand(word: string, specs: string | undefined): UserError {
  const names = program.commands.map((command) => command.name());
  const near = didYouMean(word, names);
  const advice =
    near === "" ? ` The commands are ${names.join(", ")}; \`${commandLine(["run", word], specs)}\` runs a spec.` : near;
  return new UserError(EXIT.usage, `There is no command ${word}.${advice}`);
}
