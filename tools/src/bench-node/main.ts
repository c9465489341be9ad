/** `npm run bench:node` compares the node with Debian's etcd: in one run, on this machine, with the same client. */

import { spawnSync } from "node:child_process";
import { mkdtempSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { errorText } from "@quorate/core/words";
import { protocolNames } from "@quorate/node";
import { CATCH_UP_CASES, CATCH_UP_HEAD, catchUpRow } from "./catch-up-cases.ts";
import { measureCatchUp } from "./catch-up.ts";
import { FAN_OUT_CASES, runFanOut } from "./fan-out.ts";
import { failover, memoryAfter, recoveryOf, watchFanOut } from "./figures.ts";
import type { Figure } from "./figures.ts";
import { jobsWith, runJobs } from "./jobs.ts";
import { misfitIn } from "./modes.ts";
import { say } from "./progress.ts";
import { benchProtocols, tableOf } from "./protocols.ts";
import { putsAlone, putsAt, readsAt } from "./rates.ts";
import { measureBoth, rivalFor } from "./rivals.ts";
import type { Round } from "./rivals.ts";
import type { Kind } from "./servers.ts";
import { measureSurvival, SMALL_HEAP_CASES, SMALL_HEAPS_HEAD, survivalRow } from "./small-heaps.ts";

const USAGE = `Usage: npm run bench:node -- [options]

  --seconds N   of load for each figure of load (5)
  --warm N      seconds of the same load before that (0): a member becomes faster while Node compiles its code
  --rounds N    for each figure, with new servers (3): the table has the round whose ratio is the median
  --only TEXT   only the figures whose name has TEXT in it
  --long        also memory after a million keys, and a start after 1 GiB of log: some minutes more
  --release     compare with Quorate's first release instead of etcd; needs a clone with its history, and npm's registry
  --protocols   instead of all that: a table of the protocols that quorate runs, without etcd
  --catch-up    instead of all that: how a member catches up over a poor line, with each protocol; --only names a case or a protocol
  --small-heaps instead of all that: members with little memory under more load than they can take; fails if one ends; --only names a case
  --fan-out     instead of all that: the same as --jobs, for what goes to very many clients at once; --only names a case
  --jobs        instead of all that: processor time, pauses and memory of what takes a member long; --only names a job or a server
  --keys N      with --jobs: how many keys it has then (100000)
  --bytes N     with --jobs: the size of their values (100)
  --heap MIB    with --jobs: the limit of quorate's heap; without it, Node's own

All but --release, --protocols, --catch-up and --small-heaps need etcd: apt-get install etcd-server.`;

function fail(message: string): never {
  process.stderr.write(`${message}\n\n${USAGE}\n`);
  process.exit(64);
}

type Values = {
  readonly seconds: string;
  readonly warm: string;
  readonly rounds: string;
  readonly only: string;
  readonly long: boolean;
  readonly release: boolean;
  readonly protocols: boolean;
  readonly "catch-up": boolean;
  readonly "small-heaps": boolean;
  readonly "fan-out": boolean;
  readonly jobs: boolean;
  readonly keys: string;
  readonly bytes: string;
  readonly heap?: string;
  readonly help: boolean;
};

function read(): Values {
  try {
    const { values, tokens } = parseArgs({
      tokens: true,
      options: {
        seconds: { type: "string", default: "5" },
        warm: { type: "string", default: "0" },
        rounds: { type: "string", default: "3" },
        only: { type: "string", default: "" },
        long: { type: "boolean", default: false },
        release: { type: "boolean", default: false },
        protocols: { type: "boolean", default: false },
        "catch-up": { type: "boolean", default: false },
        "small-heaps": { type: "boolean", default: false },
        "fan-out": { type: "boolean", default: false },
        jobs: { type: "boolean", default: false },
        keys: { type: "string", default: "100000" },
        bytes: { type: "string", default: "100" },
        heap: { type: "string" },
        help: { type: "boolean", short: "h", default: false },
      },
    });
    const misfit = misfitIn(tokens.flatMap((token) => (token.kind === "option" ? [token.name] : [])));
    if (misfit !== null && !values.help) process.stderr.write(`${misfit}\n`);
    return values;
  } catch (error) {
    return fail(errorText(error));
  }
}

function wholeFrom(least: number, flag: string, text: string): number {
  const number = Number(text);
  if (text !== "" && Number.isInteger(number) && number >= least) return number;
  return fail(`--${flag} is ${text}, and has to be a whole number from ${least} on.`);
}

for (const [signal, code] of [
  ["SIGINT", 130],
  ["SIGTERM", 143],
] as const) {
  process.once(signal, () => process.exit(code));
}
const values = read();
if (values.help) {
  process.stdout.write(`${USAGE}\n`);
  process.exit(0);
}
const seconds = Number(values.seconds);
if (!(seconds > 0)) fail(`--seconds is ${values.seconds}, and has to be a number above 0.`);
const rounds = Number(values.rounds);
if (!Number.isInteger(rounds) || rounds < 1)
  fail(`--rounds is ${values.rounds}, and has to be a whole number above 0.`);
const folderOf = (kind: Kind): string => mkdtempSync(join(tmpdir(), `bench-${kind}-`));
if (values.protocols) {
  for (const line of tableOf(await benchProtocols(seconds, rounds, folderOf))) process.stdout.write(`${line}\n`);
  process.exit(0);
}
if (values["catch-up"]) {
  const runs = CATCH_UP_CASES.flatMap((of) =>
    protocolNames.map((protocol) => ({ of, protocol, name: `${of.name}, ${protocol}` })),
  ).filter(({ name }) => name.includes(values.only));
  if (runs.length === 0) fail(`No case or protocol has "${values.only}" in its name.`);
  process.stdout.write(`${CATCH_UP_HEAD}\n`);
  for (const [at, { of, protocol, name }] of runs.entries()) {
    say(`${name}: ${at + 1} of ${runs.length}`);
    process.stdout.write(`${catchUpRow(of.name, protocol, await measureCatchUp(protocol, of, folderOf("quorate")))}\n`);
  }
  process.exit(0);
}
if (values["small-heaps"]) {
  const cases = SMALL_HEAP_CASES.filter(({ name }) => name.includes(values.only));
  if (cases.length === 0) fail(`No case has "${values.only}" in its name.`);
  process.stdout.write(`${SMALL_HEAPS_HEAD}\n`);
  let ended = 0;
  for (const of of cases) {
    for (let round = 1; round <= rounds; round++) {
      say(`${of.name}: round ${round} of ${rounds}`);
      const seen = await measureSurvival(of, seconds, folderOf("quorate"));
      process.stdout.write(`${survivalRow(of, seen)}\n`);
      ended += seen.ended;
    }
  }
  process.exit(ended === 0 ? 0 : 1);
}
const needsEtcd = !values.release || values["fan-out"] || values.jobs;
if (needsEtcd && spawnSync("etcd", ["--version"]).error !== undefined) fail("There is no etcd on this machine.");
if (values["fan-out"]) {
  const cases = FAN_OUT_CASES.filter(({ name }) => name.includes(values.only));
  if (cases.length === 0) fail(`No case has "${values.only}" in its name.`);
  process.exit((await runFanOut(cases, ["quorate", "etcd"], folderOf)) ? 0 : 1);
}
if (values.jobs) {
  const data = {
    keys: wholeFrom(100, "keys", values.keys),
    valueBytes: wholeFrom(0, "bytes", values.bytes),
    ...(values.heap === undefined ? {} : { heapMiB: wholeFrom(128, "heap", values.heap) }),
  };
  const chosen = jobsWith(values.only, ["quorate", "etcd"]);
  if (chosen.length === 0) fail(`No job has "${values.only}" in its name.`);
  process.exit((await runJobs(data, chosen, folderOf)) ? 0 : 1);
}

const times = { measured: seconds, warm: wholeFrom(0, "warm", values.warm) };
const figures: readonly Figure[] = [
  putsAt(1, times),
  putsAt(10, times),
  putsAt(100, times),
  putsAt(1_000, times),
  putsAlone(100, times),
  readsAt(100, times, false),
  readsAt(100, times, true),
  watchFanOut(300, 200, times),
  failover(5),
  ...(values.long ? [recoveryOf(1024 ** 3), memoryAfter(1_000_000)] : []),
].filter(({ name }) => name.includes(values.only));
if (figures.length === 0) fail(`No figure has "${values.only}" in its name.`);

const rival = rivalFor(values) ?? process.exit(1);

const ratioOf = ({ quorate, other }: Round): number => quorate.value / other.value;

const print = (line: string): void => {
  process.stdout.write(`${line}\n`);
};
print(`${"".padEnd(46)}${"quorate".padStart(12)}${rival.name.padStart(12)}   ratio`);
for (const figure of figures) {
  const all: Round[] = [];
  for (let round = 0; round < rounds; round++) all.push(await measureBoth(figure, rival, { round, rounds }, folderOf));
  all.sort((a, b) => ratioOf(a) - ratioOf(b));
  const [lowest, median, highest] = [all.at(0), all.at(Math.floor(all.length / 2)), all.at(-1)];
  if (lowest === undefined || median === undefined || highest === undefined) continue;
  const format = (value: number): string => (value >= 100 ? value.toFixed(0) : value.toFixed(2)).padStart(12);
  const name = `${figure.name} (${figure.unit}, ${figure.better} is better)`;
  const values = `${format(median.quorate.value)}${format(median.other.value)}`;
  const range = rounds === 1 ? "" : `   ${ratioOf(lowest).toFixed(2)} to ${ratioOf(highest).toFixed(2)}`;
  print(`${name.padEnd(46)}${values}   ${ratioOf(median).toFixed(2)}${range}`);
  print(`  quorate: ${median.quorate.detail}`);
  print(`  ${`${rival.name}:`.padEnd(8)} ${median.other.detail}`);
}
