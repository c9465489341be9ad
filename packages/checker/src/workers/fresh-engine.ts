/**
 * Makes new copies of the engine from its source. V8 optimizes compiled code for the types it has seen, and each further type
 * makes it slower: an unused engine is up to three times as fast as one that has run other specs. A new thread would need most
 * of a second to load everything; a new copy needs a millisecond once the source is bundled. See docs/decisions/0024.
 */

import { readFile } from "node:fs/promises";
import { createRequire } from "node:module";
import { fileURLToPath } from "node:url";
import { Script } from "node:vm";
import { importing } from "../catalog/importing.ts";
import type { Cluster } from "../cluster/cluster.ts";
import { esbuild } from "../esbuild.ts";
import type { Expectation } from "../manifest.ts";
import type { Model } from "../model/model.ts";
import type * as runner from "../run.ts";
import { moduleAt } from "./thread.ts";
import { setUpForSearches } from "./v8-settings.ts";

/** The functions of src/run.ts that run a spec. */
export type Engine = Pick<typeof runner, "run" | "SubjectError">;

/** The engine for each kind of state space. It may be the same for all. */
export type Engines = Readonly<Record<(Cluster | Model)["kind"], Engine>> & {
  /** For reduced searches of clusters. By default the one for clusters. */
  readonly reduced?: Engine;
};

const require = createRequire(import.meta.url);

/** A file name within the checker's own code, so that reports leave its calls out of a stack. The file does not exist. */
const FILENAME = fileURLToPath(new URL("../engine.cjs", import.meta.url));

/** From this many transitions on, a new engine pays off. It is slow at first, since none of it is compiled yet. */
const LARGE = 10_000_000;

/** Whether a run is expected to be large enough for an engine of its own. */
export function isWorthAnEngine(expect: Partial<Expectation> | null): boolean {
  return (expect?.generated ?? 0) >= LARGE;
}

/** Makes engines that share no compiled code, for one search at a time. */
export async function engineMaker(): Promise<() => Engine> {
  return engineMakerOf(await engineSource());
}

/** Gives each large run an unused engine. All others share one: V8 compiles it sooner that way. */
export function engineSupply(make: () => Engine): (expect: Pick<Expectation, "generated"> | null) => Engines {
  const common = make();
  return (expect) => {
    const engine = isWorthAnEngine(expect) ? make() : common;
    return { cluster: engine, model: engine, reduced: engine };
  };
}

/** The engine in one piece. Other threads can make engines of it too. */
export async function engineSource(): Promise<string> {
  const file = await importing.engine();
  return file === null ? await bundledEngine() : await readFile(file, "latin1");
}

/** Without the command's start files, as in tests, no compiled engine is known. */
async function bundledEngine(): Promise<string> {
  const bundle = await esbuild().build({
    entryPoints: [fileURLToPath(moduleAt("../run.ts", import.meta.url))],
    bundle: true,
    write: false,
    format: "cjs",
    platform: "node",
    // As in the engine that the command compiles.
    minifySyntax: true,
    logLevel: "silent",
    // The engine is our own code, so the user's tsconfig.json must not apply to it.
    tsconfigRaw: {},
  });
  return `(function (require, module) {"use strict";${bundle.outputFiles[0]?.text ?? ""}\n})`;
}

export function engineMakerOf(source: string): () => Engine {
  setUpForSearches();
  const script = new Script(source, { filename: FILENAME });
  return () => {
    const module: { exports: unknown } = { exports: {} };
    (script.runInThisContext() as (require: NodeJS.Require, module: { exports: unknown }) => void)(require, module);
    return module.exports as Engine;
  };
}
