/**
 * One measurement, in its own process so that it shares neither memory nor compiled code. Explores a model of a manifest with
 * the engine, as `quorate-check run` does, or with the naive explorer, and prints the result as JSON.
 */

import { argv, cpuUsage, resourceUsage, stdout } from "node:process";
import { fileURLToPath } from "node:url";
import { naiveCluster, naiveExplore, naiveModel } from "@quorate/checker/naive";
import { readManifest, select } from "@quorate/checker/src/catalog/catalog.ts";
import { loadSpec } from "@quorate/checker/src/catalog/load.ts";
import { modelSetting } from "@quorate/checker/src/catalog/settings.ts";
import { engineMaker } from "@quorate/checker/src/workers/fresh-engine.ts";
import { roomFor } from "@quorate/checker/src/run-spec.ts";
import type { RunResult } from "@quorate/checker";
import type { Measurement } from "./measurement.ts";

/** How often the engine explores the model again after the first run, by default. */
const MORE_RUNS = 4;

const [explorer, word = "", moreRuns = String(MORE_RUNS)] = argv.slice(2);
const [selection] = select(word, () => fileURLToPath(new URL("../../../specs", import.meta.url)));
if (selection === undefined || selection.model === null) throw new Error(`${word} is not a model of a spec.`);
const { files, model } = selection;
const spec = await loadSpec(files);
const { parameters, expect } = modelSetting(spec, readManifest(files), files.name, model);
const limits = roomFor(expect);

const measurements = { naive: measureNaive, engine: measureEngine };
const measured = await measurements[explorer as keyof typeof measurements]();
stdout.write(`${JSON.stringify(measured)}\n`);

async function measureEngine(): Promise<Measurement> {
  const { run } = (await engineMaker())();
  const startBytes = resourceUsage().maxRSS * 1024;
  const processorSeconds: number[] = [];
  const explore = async (): Promise<RunResult> => {
    const before = cpuUsage();
    const result = await run(spec.build(parameters), limits);
    const { user, system } = cpuUsage(before);
    processorSeconds.push((user + system) / 1e6);
    return result;
  };
  const { distinct, generated, depth, verdict, memory, calls, seconds } = await explore();
  const peakBytes = resourceUsage().maxRSS * 1024;
  const more: number[] = [];
  while (more.length < Number(moreRuns)) more.push((await explore()).seconds);
  const warm = more.length === 0 ? {} : { warmSeconds: Math.min(...more) };
  const counts = { distinct, generated, depth, verdict, calls };
  return { ...counts, seconds, ...warm, processorSeconds, startBytes, peakBytes, ...memory };
}

function measureNaive(): Measurement {
  const subject = spec.build(parameters);
  const startBytes = resourceUsage().maxRSS * 1024;
  const started = performance.now();
  const { distinct, generated, depth, violated } =
    subject.kind === "cluster" ? naiveExplore(naiveCluster(subject)) : naiveExplore(naiveModel(subject));
  const seconds = (performance.now() - started) / 1000;
  const verdict = violated === null ? "holds" : "violated";
  return { distinct, generated, depth, verdict, seconds, startBytes, peakBytes: resourceUsage().maxRSS * 1024 };
}
