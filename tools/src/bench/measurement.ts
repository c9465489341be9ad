import { execFile } from "node:child_process";
import { env, execPath } from "node:process";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";

/** The result and the cost of one exploration. */
export interface Measurement {
  readonly distinct: number;
  readonly generated: number;
  readonly depth: number;
  readonly verdict: string;
  /** The time of the first run in its process, which begins without compiled code. */
  readonly seconds: number;
  /** The time of the fastest later run in the same process; the naive explorer has none. */
  readonly warmSeconds?: number;
  /** The processor time of each run, with that of V8's threads; the naive explorer has none. */
  readonly processorSeconds?: readonly number[];
  /** The process's resident memory: its peak in the first run, and before it. */
  readonly peakBytes: number;
  readonly startBytes: number;
  /** The size of the engine's own structures; the naive explorer has none. */
  readonly visitedBytes?: number;
  readonly frontierBytesMax?: number;
  readonly traceBytes?: number;
  /** How often the engine called a function to compute a transition. */
  readonly calls?: number;
}

/** The cost of some proposals. */
export interface Proposals {
  /** The number of proposals that every node has delivered. */
  readonly proposals: number;
  /** The number of calls of nodes' steps. */
  readonly steps: number;
  readonly seconds: number;
}

/**
 * Runs `measure.ts` in a separate process, on a model with its name for `quorate-check run`.
 *
 * @param moreRuns how often the engine explores it again after the first run; by default a few times
 * @param variables environment variables for the process
 */
export async function measure(
  explorer: "engine" | "naive",
  model: string,
  moreRuns?: number,
  variables: NodeJS.ProcessEnv = {},
): Promise<Measurement> {
  const words = [explorer, model, ...(moreRuns === undefined ? [] : [String(moreRuns)])];
  return JSON.parse(await run(new URL("measure.ts", import.meta.url), words, variables)) as Measurement;
}

/** First runs of a model, each in a separate process: the fastest, which was disturbed least, and the median. */
export async function measureFirstRuns(
  model: string,
  runs: number,
): Promise<{ readonly fastest: Measurement; readonly median: Measurement }> {
  const measured: Measurement[] = [];
  while (measured.length < runs) measured.push(await measure("engine", model, 0));
  measured.sort((a, b) => a.seconds - b.seconds);
  const [fastest, median] = [measured[0], measured[Math.floor(runs / 2)]];
  if (fastest === undefined || median === undefined) throw new RangeError("There must be at least one run.");
  return { fastest, median };
}

/** Runs `proposals.ts` in a separate process: batches of so many commands, with logs of each of these lengths. */
export async function measureProposals(batch: number, lengths: readonly number[]): Promise<readonly Proposals[]> {
  return JSON.parse(
    await run(new URL("proposals.ts", import.meta.url), [batch, ...lengths].map(String)),
  ) as readonly Proposals[];
}

/** Runs a script, and returns its output. */
async function run(script: URL, parameters: readonly string[], variables: NodeJS.ProcessEnv = {}): Promise<string> {
  const words = ["--import", import.meta.resolve("tsx"), fileURLToPath(script), ...parameters];
  return (await promisify(execFile)(execPath, words, { maxBuffer: 2 ** 20, env: { ...env, ...variables } })).stdout;
}

/** Proposals a second. */
export function proposalRate({ proposals, seconds }: Proposals): number {
  return proposals / seconds;
}

/** Transitions a second, in the first run of a process. */
export function rate({ generated, seconds }: Measurement): number {
  return generated / seconds;
}

/** The same for the fastest later run. */
export function warmRate({ generated, seconds, warmSeconds = seconds }: Measurement): number {
  return generated / warmSeconds;
}
