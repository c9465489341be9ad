import { createRequire } from "node:module";
import type * as Esbuild from "esbuild";

const require = createRequire(import.meta.url);

/** esbuild. Most commands don't need it, and loading it would take a tenth of a short one. */
export function esbuild(): typeof Esbuild {
  return require("esbuild") as typeof Esbuild;
}

/**
 * Makes a call that may start esbuild's process, which then collects garbage less often. With the default of its language, Go, that is a
 * third of its time. No other process gets the setting.
 */
export function withLessCollecting<T>(call: () => T): T {
  if (process.env["GOGC"] !== undefined) return call();
  process.env["GOGC"] = "400";
  try {
    return call();
  } finally {
    delete process.env["GOGC"];
  }
}
