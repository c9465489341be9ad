/**
 * `npm run coverage` lists the code of the protocols that no model runs, and of which the checker therefore proves nothing. Node runs
 * it without tsx, since Node leaves each token at its place.
 */

import { readFileSync } from "node:fs";
import type { Profiler } from "node:inspector";
import { Session } from "node:inspector/promises";
import { argv, stderr, stdout } from "node:process";
import { gapsIn } from "./gaps.ts";

const USAGE = "Usage: npm run coverage -- [--minor] [zab | zab/epochs | zab/epochs:snapshot]...";

const ROOT = new URL("../../../", import.meta.url).href;
const CORE = `${ROOT}packages/core/src/`;

/** The folders of core that have specs under the same name. */
const PROTOCOLS = ["equivalence", "fixed-leader", "multi-paxos", "paxos", "raft", "viewstamped-replication", "zab"];
/** Several protocols use these, so they are only listed after the models of all. */
const SHARED = ["leader-log", "state-machine"];

/** A larger model only runs if it is named in full. */
const STATES_MAX = 1_000_000;
const TEXT_LENGTH_MAX = 90;

async function main(names: readonly string[], listsMinor: boolean): Promise<number> {
  const session = new Session();
  session.connect();
  await session.post("Profiler.enable");
  await session.post("Profiler.startPreciseCoverage", { callCount: true, detailed: true });
  // V8 only counts in code that is loaded from now on.
  const all = (await import("./models.ts")).provingModels();

  const unknown = names.find(
    (name) => !PROTOCOLS.includes(folderOf(name)) || !all.some(({ title }) => isIn(name, title)),
  );
  if (unknown !== undefined) {
    stderr.write(`coverage: ${unknown} names no model that holds for ${PROTOCOLS.join(", ")}.\n${USAGE}\n`);
    return 64;
  }
  const named = all.filter(({ title }) => names.length === 0 || names.some((name) => isIn(name, title)));
  const models = named.filter(({ title, states }) => states <= STATES_MAX || names.includes(title));
  for (const [index, model] of models.entries()) {
    stderr.write(`${index + 1} of ${models.length}: ${model.title}\n`);
    if (await model.search()) continue;
    stderr.write(`coverage: this model does not hold. See: npx quorate-check run ${model.title}\n`);
    return 1;
  }

  const { result } = await session.post("Profiler.takePreciseCoverage");
  const folders = names.length === 0 ? [...PROTOCOLS, ...SHARED] : new Set(names.map(folderOf));
  for (const folder of folders) report(folder, result, listsMinor);
  stdout.write(`\nModels searched: ${models.length}. Left out for their size: ${named.length - models.length}.\n`);
  return 0;
}

function folderOf(name: string): string {
  return name.replace(/\/.*/, "");
}

/** Whether `name` is the model's title, its spec, or a folder above that. */
function isIn(name: string, title: string): boolean {
  return title === name || title.startsWith(`${name}/`) || title.startsWith(`${name}:`);
}

function report(folder: string, scripts: readonly Profiler.ScriptCoverage[], listsMinor: boolean): void {
  const own = scripts.filter(({ url }) => url.startsWith(`${CORE}${folder}/`)).sort((a, b) => (a.url < b.url ? -1 : 1));
  const gaps = own.flatMap(({ url, functions }) =>
    gapsIn(readFileSync(new URL(url), "utf8"), functions).map((gap) => ({ ...gap, file: url.slice(ROOT.length) })),
  );
  const major = gaps.filter(({ isMinor }) => !isMinor);
  stdout.write(`\n${folder}: ${major.length} places never ran, and ${gaps.length - major.length} minor ones\n`);
  for (const { file, line, text } of listsMinor ? gaps : major) {
    stdout.write(`  ${file}:${line}  ${text.slice(0, TEXT_LENGTH_MAX)}\n`);
  }
}

process.exitCode = await main(
  argv.slice(2).filter((word) => word !== "--minor"),
  argv.includes("--minor"),
);
