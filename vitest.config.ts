import { availableParallelism } from "node:os";
import { fileURLToPath } from "node:url";
import { defineConfig, type ViteUserConfig } from "vitest/config";
import { BaseSequencer, type ProjectConfig, type TestSpecification } from "vitest/node";

/** The file for the results as JSON. `.ci/run` sets it to count passed and failed tests. */
const reportFile = process.env["QUORATE_TEST_REPORT"];

/** Tests that take long: `npm test` skips them, `.ci/run` does not. */
const LONG = "**/*.long.test.ts";

/** Tests that install packages and so need npm's registry. The same applies. */
const INSTALL = "**/*.install.test.ts";

/** Projects whose tests mostly wait for timers, disks and other processes, and so leave processors free for others. */
const WAITING: readonly string[] = ["node", "node-spies"];

/** The same is true of the fault harness's tests, which take longest of all. Vitest would run such short files last. */
const FAULTS = "/tools/src/faults/";

/** Other small files whose tests take minutes. */
const HEAVY = /\/(specs\/[\w-]+|guards|clusters|phases|all-invariants)\.long\.test\.ts$/;

/** Tests of the node that replace a module's export with `vi.spyOn`, so vitest has to import the node's sources for them. */
const SPYING: readonly string[] = [
  "src/api/ranges.test.ts",
  "src/api/services.test.ts",
  "src/api/services/observe.test.ts",
  "src/api/shared-time.test.ts",
  "src/api/watch/catching-up.test.ts",
  "src/api/watch/many-watchers.test.ts",
  "src/codec-items.test.ts",
  "src/open-member.test.ts",
];

/** Tests keep all processors busy, so V8 should collect garbage seldom, and without other threads. */
const COLLECTOR = [
  "--min-semi-space-size=64",
  "--max-semi-space-size=64",
  "--initial-old-space-size=512",
  "--single-threaded-gc",
];

/** Most tests are over before V8's best code would pay off. With less inlining, it compiles sooner. */
const COMPILER = ["--max-inlined-bytecode-size-cumulative=100"];

const ROOT = fileURLToPath(new URL(".", import.meta.url)).replaceAll("\\", "/");

/** Lets the processes of tests start sooner. */
const QUICK_START = {
  // Only npm needs these certificates. Each process of Node would read them, which takes longer than the rest of its start.
  NODE_EXTRA_CA_CERTS: "",
  // Otherwise each of them removes the types from hundreds of sources again. Node notices if a source has changed.
  NODE_COMPILE_CACHE: `${ROOT}node_modules/.cache/tests`,
};

/** Vitest watches only the modules that it has loaded itself. */
const IS_SINGLE_RUN = process.argv.includes("run") && !process.argv.some((word) => /^(-w|--watch)/.test(word));

/**
 * Lets Node import the sources in these folders. Where vitest does, each use of an import calls a getter, and tests that compute
 * take longer. But only there `vi.spyOn` can replace an export.
 */
function importedByNode(...folders: readonly string[]) {
  const root = ROOT.replaceAll(/[^\w/]/g, "\\$&");
  const sources = new RegExp(`^${root}(${folders.join("|")})/.*(?<!\\.test)\\.ts$`);
  return { deps: { external: IS_SINGLE_RUN ? [sources] : [] } };
}

/**
 * A project's tests without the long ones. Their files share processes, since each leaves nothing behind: starting a process
 * and loading all modules again takes longer than most tests.
 */
function project(name: string, root: string, { exclude = [], ...more }: ProjectConfig = {}) {
  const files = { include: ["**/*.test.ts"], exclude: ["**/node_modules/**", LONG, INSTALL, ...exclude] };
  return { extends: true as const, test: { name, root, ...files, isolate: false, env: QUICK_START, ...more } };
}

const COMPARING_PAGES: ProjectConfig = { setupFiles: ["src/pages/testing/equality.ts"] };
const NODE_WITHOUT_VITEST: ProjectConfig = { server: importedByNode("packages/node") };

/** Runs files that wait or take long first, so that none of them runs alone at the end. */
class LongestFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const rankOf = ({ project: { name }, moduleId }: TestSpecification): number => {
      if (WAITING.includes(name) || moduleId.includes(FAULTS)) return 0;
      return HEAVY.test(moduleId) ? 1 : 2;
    };
    return (await super.sort(files)).toSorted((a, b) => rankOf(a) - rankOf(b));
  }
}

const config: ViteUserConfig = defineConfig({
  test: {
    projects: [
      project("core", "packages/core"),
      project("checker", "packages/checker"),
      project("node", "packages/node", { ...COMPARING_PAGES, ...NODE_WITHOUT_VITEST, exclude: [...SPYING] }),
      project("node-spies", "packages/node", { ...COMPARING_PAGES, include: [...SPYING] }),
      project("specs", "specs"),
      project("tools", "tools", NODE_WITHOUT_VITEST),
      { extends: true, test: { name: "long", include: [LONG], env: QUICK_START, ...NODE_WITHOUT_VITEST } },
      // npm takes minutes on a busy machine, several times in each of these.
      {
        extends: true,
        test: { name: "long-packages", include: [INSTALL], testTimeout: 1_800_000, hookTimeout: 1_800_000 },
      },
    ],
    server: importedByNode("packages/core", "packages/checker", "specs"),
    globalSetup: [`${ROOT}tools/src/random-tests/seeds.ts`],
    setupFiles: [`${ROOT}tools/src/random-tests/setup.ts`],
    execArgv: [...COLLECTOR, ...COMPILER],
    // More than there are processors, since many tests wait.
    maxWorkers: 2 * availableParallelism(),
    // Each of a file's concurrent tests starts its own process.
    maxConcurrency: 2,
    sequence: { sequencer: LongestFirst },
    // Only for tests that hang. On a busy machine all take ten times as long, some of them minutes anyway, and a test that is
    // stopped leaves processes behind.
    testTimeout: 900_000,
    hookTimeout: 900_000,
    expect: { poll: { timeout: 300_000 } },
    // Processes instead of threads: the checker starts its own workers, and they are stopped with the process when a test
    // hangs.
    pool: "forks",
    reporters: reportFile === undefined ? ["default"] : ["default", ["json", { outputFile: reportFile }]],
  },
});

export default config;
