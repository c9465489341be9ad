/** `quorate cluster` runs several members as separate processes until Ctrl-C. */

import { join } from "node:path";
import { errorText } from "@quorate/core/words";
import pc from "picocolors";
import { LocalMember, memberEnvironment } from "./local-member.ts";
import type { LocalMemberPlan, LocalUrls } from "./local-member.ts";
import { EXIT, UserError } from "../exit.ts";
import type { ExitCode } from "../exit.ts";
import { ignoredVariables } from "./ignored-variables.ts";
import { compareWithData } from "./known-cluster.ts";
import { quoted } from "./next-command.ts";
import type { ServeWords } from "./serve-flags.ts";
import { serveOptions } from "./serve-options.ts";
import { table } from "./table.ts";
import { makeFolder } from "../folders.ts";

export type ClusterOptions = {
  readonly size: number;
  readonly dataDir: string;
  readonly basePort: number;
  readonly logs: boolean;
  readonly record: boolean;
  /** The former name of `record`, with the former name of the file. */
  readonly trace: boolean;
  /** Flags of `quorate serve`, for every member. */
  readonly flags: readonly string[];
};

/** The maximum time until the members serve. */
const START_MS = 60_000;

/** @param readFlags reads flags as `quorate serve` does */
export async function clusterCommand(
  options: ClusterOptions,
  readFlags: (flags: readonly string[]) => ServeWords,
): Promise<ExitCode> {
  const plans = plansOf(options);
  // A wrong flag is reported before any folder or process is made.
  const warnings = plans.flatMap(({ words }) => [
    ...checkFlags(readFlags(words.slice(1))),
    ...ignoredVariables(words, options.dataDir, process.env),
  ]);
  for (const warning of new Set(warnings)) process.stderr.write(`${warning}\n`);
  try {
    makeFolder(options.dataDir, 0o700);
  } catch (error) {
    throw new UserError(EXIT.storage, `--data-dir is ${options.dataDir}, which can't be made: ${errorText(error)}.`);
  }
  const note = compareWithData(options.dataDir, plans);
  if (note !== null) process.stderr.write(`${note}\n`);
  const stopped = stopRequest();
  const members = plans.map((plan) => new LocalMember(plan, options.logs));
  try {
    const serving = await Promise.race([
      stopped.then(() => null),
      Promise.all(members.map(async (one) => ({ ...one.plan, ...(await one.ready(START_MS)) }))),
    ]);
    if (serving === null) return EXIT.ok;
    process.stdout.write(welcome(serving));
    for (const member of members) void member.ended.then((how) => report(member, how));
    const everyEnd = Promise.all(members.map((member) => member.ended));
    const wasStopped = await Promise.race([stopped.then(() => true), everyEnd.then(() => false)]);
    if (wasStopped) return EXIT.ok;
    throw new UserError(EXIT.refused, "every member has ended.");
  } finally {
    await Promise.all(members.map((member) => member.stop()));
  }
}

/** Returns the member's warnings, since its log is usually not shown. */
function checkFlags(words: ServeWords): readonly string[] {
  const { options, warnings } = serveOptions(words, memberEnvironment());
  if (options.listenMetricsUrls.length > 0) return warnings;
  throw new UserError(
    EXIT.configuration,
    "--listen-metrics-urls is none, but quorate cluster asks there whether a member serves. Give a URL, or leave the flag out.",
  );
}

function stopRequest(): Promise<void> {
  return new Promise((resolve) => {
    process.once("SIGINT", () => {
      // Start a new line, since the terminal prints ^C at the cursor.
      process.stderr.write("\nStopping the members ...\n");
      resolve();
    });
    process.once("SIGTERM", resolve);
  });
}

function plansOf({
  size,
  dataDir,
  basePort,
  record,
  trace,
  flags,
}: ClusterOptions): readonly (LocalMemberPlan & { readonly peerUrl: string })[] {
  const names = Array.from({ length: size }, (_, at) => `m${at + 1}`);
  const url = (at: number, offset: number): string => `http://127.0.0.1:${basePort + 10 * at + offset}`;
  const cluster = names.map((name, at) => `${name}=${url(at, 1)}`).join(",");
  return names.map((name, at) => ({
    name,
    number: at,
    peerUrl: url(at, 1),
    dataDir: join(dataDir, name),
    words: [
      "serve",
      ...Object.entries({
        name,
        "data-dir": join(dataDir, name),
        "listen-client-urls": url(at, 0),
        "listen-peer-urls": url(at, 1),
        "listen-metrics-urls": url(at, 2),
        "initial-cluster": cluster,
        "initial-cluster-token": "quorate-cluster",
        ...(trace ? { record: join(dataDir, name, "trace.ndjson") } : {}),
        ...(record ? { record: join(dataDir, name, "recording.ndjson") } : {}),
      }).flatMap(([flag, value]) =>
        flags.some((word) => word.split("=")[0] === `--${flag}`) ? [] : [`--${flag}`, value],
      ),
      ...flags,
    ],
  }));
}

/** The list of members, and commands to try next. */
function welcome(plans: readonly (LocalMemberPlan & LocalUrls)[]): string {
  const host = (url: string): string => url.replace("http://", "");
  const rows = plans.map(({ name, clientUrl, metricsUrl, dataDir }) => [
    name,
    host(clientUrl),
    `${metricsUrl}/metrics`,
    dataDir,
  ]);
  const endpoints = plans.map(({ clientUrl }) => host(clientUrl)).join(",");
  const last = plans.at(-1)?.name ?? "";
  const moving = plans.length < 2 ? "" : `  npx quorate move-leader ${last}\n`;
  return `${table(["NAME", "CLIENTS", "METRICS", "DATA"], rows)}

Try it in another terminal:
  export ETCDCTL_API=3 ETCDCTL_ENDPOINTS=${endpoints} QUORATE_ENDPOINTS=${endpoints}
  etcdctl put greeting hello
  etcdctl get greeting
  etcdctl watch greeting
  etcdctl endpoint status -w table
  npx quorate status
${moving}
Ctrl-C stops the members; their data stay for the next time.
`;
}

function report(member: LocalMember, how: string): void {
  if (member.isStopping) return;
  const again = ["npx quorate", ...member.plan.words.map(quoted)].join(" ");
  process.stderr.write(
    `${pc.bold(member.plan.name)} has ended: ${how}. The others continue; this starts it again:\n  ${again}\n`,
  );
}
