/** Evaluates compiled modules. Copies of a spec with different edits share all modules that an edit does not reach. */

import { createRequire, isBuiltin } from "node:module";
import { dirname } from "node:path";
import { pathToFileURL } from "node:url";
import * as checker from "../index.ts";
import { CHECKER } from "./compile.ts";
import type { CompiledModules } from "./compile.ts";
import { hasFixedExports, isOwnSource, withoutGetters } from "./fixed-exports.ts";
import { OLDER_PLACE, PLACE, placeOf, withPrefix } from "./place.ts";
import type { Place } from "./place.ts";

interface Module {
  exports: unknown;
}

/** A module's code, ready to be run. */
interface Prepared {
  readonly evaluate: Evaluate;
  /** See `hasFixedExports`. */
  readonly isFixed: boolean;
}

type Evaluate = (
  module: Module,
  exports: unknown,
  require: (name: string) => unknown,
  place: Place,
  filename: string,
  folder: string,
) => void;

/** The exports that are known never to change. */
const fixed = new WeakSet<object>();

/** An edit imports a module that is not among the compiled ones. */
export class UnknownImport extends Error {}

export class Linker {
  readonly #modules: CompiledModules;
  readonly #importers = new Map<string, string[]>();
  #prepared = new Map<string, Prepared>();
  /** The modules without an edit. */
  readonly #shared = new Map<string, Module>([[CHECKER, { exports: { ...checker } }]]);
  readonly #isOwn: (path: string) => boolean;

  /** @param isOwn tells the modules whose exports may become plain fields, see `isOwnSource` */
  constructor(modules: CompiledModules, isOwn: (path: string) => boolean = isOwnSource) {
    this.#isOwn = isOwn;
    this.#modules = modules;
    for (const [path, { imports }] of modules) {
      for (const imported of Object.values(imports)) {
        const importers = this.#importers.get(imported);
        if (importers === undefined) this.#importers.set(imported, [path]);
        else importers.push(path);
      }
    }
  }

  /**
   * The default export of the module at `entry`, with `code` in place of the module at `edited`; null if `entry` does not
   * import that.
   *
   * @throws UnknownImport if the edit needs a module that is not there
   */
  load(entry: string, edited: string, code: string): { readonly default: unknown } | null {
    const reached = this.#reachedFrom(edited);
    if (!this.#modules.has(entry) || !reached.has(entry)) return null;
    const own = new Map<string, Module>();
    const exportsOf = (path: string): unknown => {
      const loaded = reached.has(path) ? own : this.#shared;
      let module = loaded.get(path);
      if (module === undefined) {
        module = { exports: {} };
        // Modules may import each other in a circle.
        loaded.set(path, module);
        const prepared = path === edited ? this.#prepare(path, code) : this.#preparedAt(path);
        try {
          run(prepared, module, path, (name) => required(path, name));
        } catch (error) {
          // The next mutant must not get half of it.
          loaded.delete(path);
          throw error;
        }
      }
      return module.exports;
    };
    const required = (importer: string, name: string): unknown => {
      if (isBuiltin(name)) return createRequire(importer)(name);
      const known = this.#modules.get(importer)?.imports[name];
      const isImport = this.#isStrict(importer);
      if (known === undefined && isImport) throw new UnknownImport(`${importer} imports ${name}`);
      // The name may be computed, or that of a package that need not be there.
      const path = known ?? createRequire(importer).resolve(name);
      if (path !== CHECKER && !this.#modules.has(path)) return createRequire(importer)(path);
      return isImport && !this.#isStrict(path) ? asImported(exportsOf(path)) : exportsOf(path);
    };
    const exported = exportsOf(entry) as { readonly __esModule?: true; readonly default?: unknown };
    // A module that was written in the older format has one export.
    return { default: exported.__esModule === true ? exported.default : exported };
  }

  /** A linker that shares no evaluated modules with this one. */
  fresh(): Linker {
    const linker = new Linker(this.#modules, this.#isOwn);
    linker.#prepared = this.#prepared;
    return linker;
  }

  /** A module, and all that import it or one of these. */
  #reachedFrom(edited: string): ReadonlySet<string> {
    const reached = new Set([edited]);
    // A set's loop also visits what is added during it.
    for (const path of reached) for (const importer of this.#importers.get(path) ?? []) reached.add(importer);
    return reached;
  }

  #preparedAt(path: string): Prepared {
    let found = this.#prepared.get(path);
    if (found === undefined) {
      found = this.#prepare(path, this.#modules.get(path)?.code ?? "");
      this.#prepared.set(path, found);
    }
    return found;
  }

  #prepare(path: string, code: string): Prepared {
    const isStrict = this.#isStrict(path);
    return {
      evaluate: functionOf(path, code, isStrict),
      isFixed: isStrict && this.#isOwn(path) && hasFixedExports(code),
    };
  }

  #isStrict(path: string): boolean {
    return this.#modules.get(path)?.isStrict === true;
  }
}

/** Runs a module's code. @param required gives the exports of another module */
function run({ evaluate, isFixed }: Prepared, module: Module, path: string, required: (name: string) => unknown): void {
  let staysSame = isFixed;
  const require = (name: string): unknown => {
    const exported = required(name);
    // The module may pass them on as its own.
    staysSame &&= name === CHECKER || fixed.has(exported as object);
    return exported;
  };
  require.resolve = (name: string): string => createRequire(path).resolve(name);
  evaluate(module, module.exports, require, placeOf(path), path, dirname(path));
  if (!staysSame) return;
  module.exports = withoutGetters(module.exports);
  fixed.add(module.exports as object);
}

/** A module's code as a function. For evaluated text, Node uses the map to the lines of the source. */
function functionOf(path: string, code: string, isStrict: boolean): Evaluate {
  const names = isStrict ? PLACE : `${PLACE}, ${OLDER_PLACE}`;
  const head = `(function (module, exports, require, ${names}) {${isStrict ? `"use strict";` : ""}`;
  // oxlint-disable-next-line no-eval -- the user's own source, which is loaded to be run
  return (0, eval)(`${withPrefix(head, code)}\n})\n//# sourceURL=${pathToFileURL(path).href}`) as Evaluate;
}

/** What an `import` gets of a module in the older format: all its exports are the default, even if it says that it was compiled. */
function asImported(exported: unknown): unknown {
  const { __esModule: isCompiled } = (exported ?? {}) as { readonly __esModule?: unknown };
  if (isCompiled !== true) return exported;
  // A getter must not be called before it is read: it may load a package that is missing.
  const fields = Object.getOwnPropertyDescriptors(exported);
  return Object.defineProperties({}, { ...fields, default: { value: exported, enumerable: true } });
}
