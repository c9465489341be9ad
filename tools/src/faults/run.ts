/**
 * A run: a cluster with clients, one fault after the other, and the checks. It is divided into rounds, each with its own keys: a
 * round's results are checked at its end, and only what later reads depend on is kept.
 */

import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { errorText } from "@quorate/core/words";
import { abilitiesOf } from "@quorate/node";
import { CLIENTS } from "./clients/index.ts";
import type { ClientName, Verdict, Workload } from "./clients/index.ts";
import { Cluster } from "./cluster.ts";
import { checkDurability } from "./durability.ts";
import { equipmentFor } from "./equipment.ts";
import { inflict } from "./faults.ts";
import { checkWatchers, matchDeletions } from "./judges.ts";
import type { Judge, Violation, Written } from "./judges.ts";
import { LITTLE_MEMORY } from "./little-memory.ts";
import type { Memory } from "./little-memory.ts";
import { buildMember } from "./member-program.ts";
import type { Plant } from "./plants.ts";
import { Operator } from "./operator.ts";
import { overloadText } from "./overload.ts";
import { Random } from "./random.ts";
import { hasPassed } from "./report.ts";
import type { Report } from "./report.ts";
import { repeat, schedule } from "./schedule.ts";
import type { Fault, FaultName, Planned } from "./schedule.ts";
import { eventually, wait } from "./stage.ts";
import type { Stage } from "./stage.ts";
import { Timeline } from "./timeline.ts";
import { checkRecordings } from "./recordings.ts";
import { PREFIX } from "./watcher.ts";

export type RunOptions = {
  readonly seed: number;
  readonly size: number;
  readonly protocol: string;
  readonly seconds: number;
  /** Whether the run takes longer if some kind of fault, or a fault of the script, has not happened by then. */
  readonly isWhole: boolean;
  readonly clients: number;
  readonly keys: number;
  /** The kinds of clients that work. */
  readonly load: readonly ClientName[];
  /** The faults from which the seed chooses. */
  readonly faults: readonly FaultName[];
  /** If not empty, these faults are repeated instead. */
  readonly script: readonly Fault[];
  readonly snapshotCount: number;
  readonly memory: Memory;
  /** The members' bugs, to show that the harness finds them. */
  readonly plants: readonly Plant[];
  readonly note: (what: string) => void;
};

const ROUND_MS = 30_000;
/** With bugs, the run ends after the round in which their checks have found them. */
const BUGGY_ROUND_MS = 6_000;
/** These checks also take place after the last round, and find most of their bugs only there. */
const FOUND_AT_END: readonly Judge[] = ["durability", "lease", "recording", "progress"];
/** How long members have at the end of a round to reach agreement. */
const SETTLE_MS = 60_000;
/** The value that the harness writes at the end of each round. */
const MARK = "end";
/** After so many violations the run ends, since more would hide the first ones. */
const VIOLATIONS_MAX = 20;
const STATUS_MS = 10_000;

/** If members without a planted bug show a violation, their files stay: the same seed need not show it again. */
export async function run(options: RunOptions): Promise<Report> {
  const directory = mkdtempSync(join(tmpdir(), "quorate-faults-"));
  let isKept = false;
  try {
    const report = await runIn(directory, options);
    isKept = !hasPassed(report) && options.plants.length === 0;
    return report;
  } finally {
    if (isKept) options.note(`the members' files stay in ${directory}`);
    else rmSync(directory, { recursive: true, force: true });
  }
}

async function runIn(directory: string, options: RunOptions): Promise<Report> {
  const { size, plants, snapshotCount, protocol, note } = options;
  const violations: Violation[] = [];
  const complain = (text: string, of: Judge = "ending"): void => {
    note(`  found by ${of}: ${text.split("\n")[0] ?? ""}`);
    violations.push({ of, text });
  };
  const { environmentOf, ...equipment } = equipmentFor(options.faults, directory);
  note(`starting ${size} members`);
  const cluster = await Cluster.start({
    directory,
    size,
    protocol,
    snapshotCount,
    program: await buildMember(directory, options.memory === "little" ? [...LITTLE_MEMORY, ...plants] : plants),
    environmentOf,
    onComplaint: complain,
  });
  const operator = abilitiesOf(protocol).replacesLeader ? null : new Operator(cluster, note);
  const onInterrupt = (): void => {
    void cluster.close();
    rmSync(directory, { recursive: true, force: true, maxRetries: 10 });
    process.exit(INTERRUPTED);
  };
  // A terminal may send the signal twice, by way of `npm run` too. The second one must not end this process in the middle.
  process.on("SIGINT", onInterrupt);
  try {
    // Until every member takes part, the loss of one disk may leave a majority without data, which no member can detect.
    await Promise.all(
      cluster.names.map((name) => eventually(() => cluster.ask(name, (client) => client.get("begun")))),
    );
    const report = await new Run({ ...equipment, cluster, note, complain }, options, violations).all();
    return { ...report, replaced: operator?.replaced ?? 0 };
  } finally {
    await operator?.close();
    process.off("SIGINT", onInterrupt);
    await cluster.close();
  }
}

/** The exit code of commands that are ended by Ctrl-C. */
const INTERRUPTED = 130;

class Run {
  readonly #stage: Stage;
  readonly #options: RunOptions;
  readonly #violations: Violation[];
  readonly #schedule: Generator<Planned, void>;
  readonly #timeline: Timeline;
  readonly #workloads: readonly { readonly name: ClientName; readonly workload: Workload }[];
  readonly #faults: Fault[] = [];
  readonly #unknown: string[] = [];
  readonly #end: number;
  /** The keys of unanswered deletions that may still happen in a later round. */
  #deletions: readonly string[] = [];
  #rounds = 0;
  #checkedRounds = 0;
  #watched = 0;

  constructor(stage: Stage, options: RunOptions, violations: Violation[]) {
    const { seed, size, faults, script, clients, keys, seconds } = options;
    const { cluster } = stage;
    this.#stage = stage;
    this.#options = options;
    this.#violations = violations;
    this.#schedule = script.length > 0 ? repeat(script) : schedule({ random: new Random(seed), size, faults });
    this.#timeline = new Timeline(cluster);
    this.#workloads = options.load.map((name, at) => {
      const site = { cluster, random: new Random(seed + at + 1), timeline: this.#timeline, clients, keys };
      return { name, workload: CLIENTS[name].create(site) };
    });
    this.#end = performance.now() + seconds * 1_000;
  }

  async all(): Promise<Omit<Report, "replaced">> {
    const { cluster, note } = this.#stage;
    const status = setInterval(() => note(this.#status()), STATUS_MS);
    try {
      while (!this.#isOver) await this.#round();
      note("faults are over");
      if (!this.#hasFoundBugs) await this.#last();
    } catch (error) {
      // No fault affects the members any more, and they had a minute to answer.
      const reason = errorText(error);
      this.#violations.push({ of: "progress", text: reason + overloadText() });
      // They would not react to a normal stop either.
      await Promise.all(cluster.running.map((name) => cluster.kill(name)));
    }
    clearInterval(status);
    this.#timeline.close();
    cluster.network.heal();
    await cluster.stop();
    if (this.#hasFoundBugs) return this.#report("not checked, since the bugs were found before", null);
    note("members have stopped; replaying their recordings");
    const { summary, complaint } = await checkRecordings(cluster.recordingFiles);
    return this.#report(summary, complaint);
  }

  get #isOver(): boolean {
    const { plants, isWhole, script } = this.#options;
    const isTimeOver = performance.now() >= this.#end;
    const isLacking = this.#missed.length > 0 || this.#faults.length < script.length;
    if (isLacking && isWhole) return plants.length === 0 && this.#violations.length >= VIOLATIONS_MAX;
    if (plants.length === 0) return isTimeOver || this.#violations.length >= VIOLATIONS_MAX;
    // Otherwise another round may show the bugs that are left.
    const isFound = plants.every((plant) => this.#hasFound(plant) || FOUND_AT_END.includes(plant.judge));
    return isTimeOver || (this.#checkedRounds > 0 && isFound);
  }

  #hasFound({ judge }: Plant): boolean {
    return this.#violations.some(({ of }) => of === judge);
  }

  /** Whether there are bugs, and the check of each has found something. */
  get #hasFoundBugs(): boolean {
    const { plants } = this.#options;
    return plants.length > 0 && plants.every((plant) => this.#hasFound(plant));
  }

  get #missed(): readonly FaultName[] {
    return this.#options.faults.filter((name) => !this.#faults.some(({ type }) => type === name));
  }

  /** A round: some time of faults and load, then the checks. */
  async #round(): Promise<void> {
    this.#rounds += 1;
    const prefix = `${PREFIX}${this.#rounds}/`;
    const stop = new AbortController();
    const working = this.#workloads.map(({ name, workload }) => workload.work(`${prefix}${name}/`, stop.signal));
    try {
      const roundMs = this.#options.plants.length > 0 ? BUGGY_ROUND_MS : ROUND_MS;
      await this.#inflictUntil(performance.now() + roundMs);
    } finally {
      stop.abort();
      await Promise.all(working);
    }
    await Promise.all(this.#workloads.map(({ workload }) => workload.conclude()));
    const revision = await this.#mark(`${prefix}${MARK}`);
    await this.#timeline.settle(revision, SETTLE_MS);
    await this.#compareStores(revision);
    this.#judge();
    await this.#compact(revision);
    this.#checkedRounds += 1;
    this.#stage.note(`round ${this.#rounds} is checked; ${this.#status()}`);
  }

  async #inflictUntil(roundEnd: number): Promise<void> {
    while (performance.now() < roundEnd && !this.#isOver) {
      const next = this.#schedule.next();
      if (next.done === true) return await wait(Math.min(roundEnd, this.#end) - performance.now());
      const { restMs, fault } = next.value;
      await wait(restMs);
      this.#faults.push(fault);
      await inflict(this.#stage, fault);
    }
  }

  #status(): string {
    const { faults } = this.#options;
    const answered = this.#workloads.reduce((sum, { workload }) => sum + workload.counts.answered, 0);
    const kinds = `${faults.length - this.#missed.length} of ${faults.length} kinds of faults so far`;
    const wrong = this.#violations.length === 0 ? "nothing is wrong" : `${this.#violations.length} violations`;
    return `${kinds}, ${answered} requests answered, ${wrong}`;
  }

  /**
   * Checks that the writes of all rounds exist, that keys with leases have disappeared, and that acknowledged writes are on
   * disk.
   */
  async #last(): Promise<void> {
    for (const { workload } of this.#workloads) this.#take(await workload.finish());
    this.#violations.push(...(await checkDurability(this.#stage)));
  }

  /** Writes to a key after all other writes, and returns the revision. */
  async #mark(key: string): Promise<number> {
    const { cluster } = this.#stage;
    return await eventually(() => cluster.ask(cluster.at(0), (client) => client.put(key, MARK)));
  }

  async #compareStores(revision: number): Promise<void> {
    const { cluster } = this.#stage;
    const hashes = async (): Promise<readonly string[]> => {
      const ofAll: string[] = [];
      for (const name of cluster.names) {
        const hash = await eventually(() => cluster.ask(name, (client) => client.hash(revision)));
        ofAll.push(`${name} has ${hash}`);
      }
      return ofAll;
    };
    const areEqual = (of: readonly string[]): boolean => new Set(of.map((text) => text.replace(/^\S+/, ""))).size === 1;
    let found = await hashes();
    // A compaction without an answer may reach one member between two of these questions.
    if (!areEqual(found)) found = await wait(1_000).then(hashes);
    if (areEqual(found)) return;
    this.#violations.push({ of: "agreement", text: `at revision ${revision} the stores differ: ${found.join("; ")}` });
  }

  async #compact(revision: number): Promise<void> {
    const { cluster } = this.#stage;
    this.#timeline.onCompact(revision);
    await eventually(async () => {
      try {
        await cluster.ask(cluster.at(0), (client) => client.compact(revision));
      } catch (error) {
        // An earlier attempt succeeded, but its answer was lost.
        if (!String(error).includes("has been compacted")) throw error;
      }
    });
  }

  #judge(): void {
    const told = this.#timeline.take();
    const written = this.#workloads.map(({ workload }) => workload.written());
    const all: Written = {
      changes: written.flatMap(({ changes }) => changes),
      values: [MARK, ...written.flatMap(({ values }) => values)],
      deletions: [...this.#deletions, ...written.flatMap(({ deletions = [] }) => deletions)],
    };
    this.#deletions = matchDeletions(this.#timeline.events, all).unseen;
    this.#violations.push(...checkWatchers(told, all));
    for (const { workload } of this.#workloads) this.#take(workload.judge());
    this.#watched += told.reduce((sum, { seen }) => sum + seen.length, 0);
    this.#timeline.forget();
  }

  #take({ violations, unknown }: Verdict): void {
    this.#violations.push(...violations);
    this.#unknown.push(...unknown);
  }

  #report(recording: string, complaint: string | null): Omit<Report, "replaced"> {
    const broken: readonly Violation[] = complaint === null ? [] : [{ of: "recording", text: complaint }];
    return {
      seed: this.#options.seed,
      faults: this.#faults,
      missed: this.#missed,
      rounds: this.#rounds,
      clients: this.#workloads.map(({ name, workload }) => ({ name, ...workload.counts })),
      watched: this.#watched,
      recording,
      unknown: this.#unknown,
      violations: [...this.#violations, ...broken],
    };
  }
}
