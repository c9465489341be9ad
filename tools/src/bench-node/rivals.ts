/** The servers whose figures are compared. */

import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { installRelease, RELEASE } from "../bench/install-release.ts";
import { say } from "./progress.ts";
import type { Kind, Shape } from "./servers.ts";

export type Rival = { readonly name: string; readonly kind: Kind; readonly shape: Pick<Shape, "binary"> };

export const QUORATE: Rival = { name: "quorate", kind: "quorate", shape: {} };
export const ETCD: Rival = { name: "etcd", kind: "etcd", shape: {} };

/** The first release, in a folder that is removed when this process ends. Null if it can't be installed, and the reason was printed. */
export function firstRelease(): Rival | null {
  const folder = mkdtempSync(join(tmpdir(), "quorate-release-"));
  process.once("exit", () => rmSync(folder, { recursive: true, force: true }));
  say(`Installing ${RELEASE}`);
  if (!installRelease(folder)) return null;
  return { name: RELEASE, kind: "quorate", shape: { binary: join(folder, "packages/node/bin/quorate.mjs") } };
}
