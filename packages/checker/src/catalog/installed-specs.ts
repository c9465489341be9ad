/** Quorate's own specs as a package in a user's project. */

import { existsSync, realpathSync } from "node:fs";
import { createRequire } from "node:module";
import { join, relative, resolve } from "node:path";
import { quoted } from "../report/command-line.ts";

export const OWN_SPECS = "@quorate/specs";

/** The package's folder, as seen from a folder of the project. */
export function installedSpecs(from: string): string | undefined {
  const folders = createRequire(join(resolve(from), "from")).resolve.paths(OWN_SPECS) ?? [];
  return folders.map((folder) => join(folder, OWN_SPECS)).find((folder) => existsSync(folder));
}

/**
 * For something that is not below `root`: how to reach the package, which a project's own specs hide. Empty if that would not help.
 *
 * @param name the spec that was asked for, if any
 */
export function hintOnOwnSpecs(root: string, name = "."): string {
  const installed = installedSpecs(".");
  if (installed === undefined || !existsSync(join(installed, name))) return "";
  if (realpathSync(installed) === realpathSync(root)) return "";
  return ` For Quorate's own specs, add --specs ${quoted(relative(".", installed))}`;
}
