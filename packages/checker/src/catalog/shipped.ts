import { sep } from "node:path";
import { pathToFileURL } from "node:url";
import { importing } from "./importing.ts";

/** Whether a spec is installed, or one that a clone has compiled. Their authors have seen the warnings, and looking for them takes time. */
export async function isShipped(specFile: string): Promise<boolean> {
  const { href } = pathToFileURL(specFile);
  return isInstalled(specFile) || (await importing.urlOf(href)) !== href;
}

export function isInstalled(file: string): boolean {
  return file.split(sep).includes("node_modules");
}
