/** Compiles the modules of specs one by one, so that a mutant needs only a new copy of the module that it edits. */

import { realpathSync } from "node:fs";
import { createRequire } from "node:module";
import { resolve } from "node:path";
import { fileURLToPath } from "node:url";
import type { BuildOptions, OnResolveResult, Plugin, ResolveResult } from "esbuild";
import { AS_IN_NODE, usersConditions } from "../catalog/resolving.ts";
import { esbuild, withLessCollecting } from "../esbuild.ts";
import { PLACE_NAMES } from "./place.ts";

/** A module in the older format, which can be evaluated again beside its first copy. */
export interface CompiledModule {
  readonly code: string;
  /** Whether it was written in the newer format, which is strict by itself. */
  readonly isStrict: boolean;
  /**
   * The paths of the modules that it imports, by the names that it has for them. Node's own modules are left out. The running checker
   * has its name in place of a path.
   */
  readonly imports: { readonly [name: string]: string };
}

/** By path. This is plain data, so that it can be sent to threads. */
export type CompiledModules = ReadonlyMap<string, CompiledModule>;

type Finding = BuildOptions & { readonly platform: "node"; readonly write: false };

/** The name by which specs import the checker. */
export const CHECKER = "@quorate/checker";

/** How esbuild finds modules and reports faults. */
export const FINDING: Finding = {
  platform: "node",
  write: false,
  logLevel: "silent",
  // A spec without packages of its own uses the checker's, as in bin/hooks.mjs.
  nodePaths: createRequire(import.meta.url).resolve.paths("@quorate/core") ?? [],
  // Installed packages are compiled, but also contain their sources.
  conditions: ["@quorate/source", ...usersConditions()],
};

/** Errors name the places in the sources. */
const SOURCE_MAP = {
  sourcemap: "inline",
  sourcesContent: false,
  sourceRoot: new URL("/", import.meta.url).href,
} as const;
const OLDER_FORMAT = { format: "cjs", supported: { "dynamic-import": false } } as const;

const ONE_BY_ONE = {
  ...FINDING,
  ...SOURCE_MAP,
  define: PLACE_NAMES,
  // Nothing is written there.
  outdir: "/",
} satisfies BuildOptions;

/**
 * Resolves imports of the running checker to `instead`. It is loaded already, and need not be compiled for specs. A project may have
 * another version of it, which is compiled.
 */
export function withoutChecker(instead: OnResolveResult): Plugin {
  return {
    name: "without-checker",
    setup: (bundler) => {
      const own = fileURLToPath(new URL("../../src/index.ts", import.meta.url));
      // esbuild reads all folders on the way again for each question.
      const answers = new Map<string, Promise<ResolveResult>>();
      bundler.onResolve({ filter: new RegExp(`^${CHECKER}$`) }, async ({ path, pluginData, ...place }) => {
        // The call of `resolve` below comes here too.
        if (pluginData === instead) return undefined;
        const found = await answers.getOrInsertComputed(`${place.kind} ${place.resolveDir}`, () =>
          bundler.resolve(path, { ...place, pluginData: instead }),
        );
        return found.path === realpathSync(own) ? instead : found;
      });
    },
  };
}

/**
 * Compiles specs with all that they import, except for the running checker.
 *
 * Returns null if that can't be done: a module has a fault, or an `await` outside of functions, which the older format does not
 * have.
 */
export async function compileModules(specFiles: readonly string[]): Promise<CompiledModules | null> {
  try {
    const { metafile } = await withLessCollecting(() =>
      esbuild().build({
        ...FINDING,
        entryPoints: [...specFiles],
        bundle: true,
        // Without it, each spec's bundle would contain the same modules again.
        splitting: true,
        format: "esm",
        outdir: "/",
        metafile: true,
        loader: { ".node": "empty" },
        plugins: [withoutChecker({ path: CHECKER, external: true }), AS_IN_NODE],
      }),
    );
    // Node loads native addons itself.
    const modules = Object.entries(metafile.inputs).filter(([path]) => !path.endsWith(".node"));
    const codes = await codesOf(modules.map(([path]) => resolve(path)));
    return new Map(
      modules.map(([path, { imports, format }], index) => [
        resolve(path),
        {
          code: codes[index] ?? "",
          isStrict: format === "esm",
          imports: Object.fromEntries(imports.flatMap(nameAndPath)),
        },
      ]),
    );
  } catch {
    return null;
  }
}

function nameAndPath({ original, path, external = false }: ImportRecord): readonly (readonly [string, string])[] {
  if (external) return path === CHECKER ? [[path, path]] : [];
  return original === undefined ? [] : [[original, resolve(path)]];
}

interface ImportRecord {
  readonly original?: string;
  readonly path: string;
  readonly external?: boolean;
}

/** The code of one module with an edit, which `plugin` makes; null if it can't be compiled by itself. */
export async function compileEdited(path: string, plugin: Plugin): Promise<string | null> {
  const [code] = await codesOf([path], [plugin]).catch(() => []);
  return code ?? null;
}

/** The compiled modules at these paths, in their order. */
export async function codesOf(paths: readonly string[], plugins: Plugin[] = []): Promise<readonly string[]> {
  const entryPoints = paths.map((path, index) => ({ in: path, out: `${index}` }));
  const options = { ...ONE_BY_ONE, ...OLDER_FORMAT, entryPoints, plugins, metafile: true } as const;
  const { outputFiles, metafile } = await esbuild().build(options);
  const formats = new Map(Object.entries(metafile.inputs).map(([path, { format }]) => [resolve(path), format]));
  const codes: string[] = [];
  for (const { path, text } of outputFiles) codes[Number(/(\d+)\.js$/.exec(path)?.[1])] = text;
  return Promise.all(
    paths.map(async (path, index) => {
      const code = codes[index] ?? "";
      return formats.get(path) === "esm" && code.includes("__toESM") ? codeInTwoSteps(path, plugins) : code;
    }),
  );
}

/**
 * For a module that may read another one's default export. If esbuild knows that a file is in the newer format, by its name or its
 * package, it takes all exports of the other one together for the default. The second step has only a text.
 */
async function codeInTwoSteps(path: string, plugins: Plugin[]): Promise<string> {
  const { outputFiles } = await esbuild().build({ ...ONE_BY_ONE, entryPoints: [path], plugins });
  const options = { ...OLDER_FORMAT, sourcemap: "inline", sourcesContent: false, logLevel: "silent" } as const;
  return (await esbuild().transform(outputFiles[0]?.text ?? "", options)).code;
}
