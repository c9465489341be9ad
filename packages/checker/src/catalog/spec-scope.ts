/**
 * Keeps the specs of one thread apart. While it is loaded, a spec may change an imported object or a variable of the environment.
 * Another one that saw this would get a verdict that depends on what else the command runs, and in which thread.
 */

import { createRequire } from "node:module";
import { importing } from "./importing.ts";
import { isInstalled, isShipped } from "./shipped.ts";

/** Node's table of the modules in the older format. */
const { cache } = createRequire(import.meta.url);

const scopes = new Map<string, SpecScope>();
/** What the thread had before its first spec. */
let outside: { readonly environment: NodeJS.ProcessEnv; readonly required: ReadonlySet<string> } | null = null;
let current: SpecScope | null = null;

/** One spec's environment, and its copies of the project's modules. Installed packages are shared. */
class SpecScope {
  /** Node loads a module again for another query in its URL. `bin/hooks.mjs` passes it on to all imports. */
  readonly query: string = scopes.size === 0 ? "" : `?quorate-spec=${scopes.size}`;
  readonly files = new Set<string>();
  #environment = firstEnvironment();
  #required: NodeJS.Dict<NodeJS.Module> = {};

  enter(): void {
    for (const name of Object.keys(process.env)) if (!(name in this.#environment)) delete process.env[name];
    Object.assign(process.env, this.#environment);
    Object.assign(cache, this.#required);
  }

  leave(): void {
    this.noteFiles();
    this.#environment = { ...process.env };
    this.#required = Object.fromEntries(requiredFiles().map((file) => [file, cache[file]]));
    for (const file of Object.keys(this.#required)) delete cache[file];
  }

  noteFiles(): void {
    for (const file of [...(importing.takeFiles?.() ?? []), ...requiredFiles()]) this.files.add(file);
  }
}

/** Native addons are left out, since most can be loaded only once. */
function requiredFiles(): readonly string[] {
  return Object.keys(cache).filter(
    (file) => !isInstalled(file) && !file.endsWith(".node") && !outside?.required.has(file),
  );
}

/** The environment before any spec could change it. */
export function firstEnvironment(): NodeJS.ProcessEnv {
  return outside?.environment ?? process.env;
}

/** From now on this spec's code runs. @returns the query for the URLs of its files */
export async function enterScope(specFile: string): Promise<string> {
  if (importing.takeFiles === undefined || (await isShipped(specFile))) return "";
  outside ??= { environment: { ...process.env }, required: new Set(Object.keys(cache)) };
  const scope = scopes.get(specFile) ?? new SpecScope();
  scopes.set(specFile, scope);
  if (scope !== current) {
    current?.leave();
    current = scope;
    scope.enter();
  }
  return scope.query;
}

/** The project's files that Node has loaded for a spec, also by computed names. None for a spec that is shipped. */
export function filesLoadedFor(specFile: string): readonly string[] {
  current?.noteFiles();
  return [...(scopes.get(specFile)?.files ?? [])];
}
