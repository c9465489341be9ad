/** The servers whose figures are compared, and one round of a comparison. */

import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { installRelease, RELEASE } from "../bench/install-release.ts";
import type { Figure } from "./figures.ts";
import { say } from "./progress.ts";
import { Servers } from "./servers.ts";
import type { Kind, Shape } from "./servers.ts";

export type Rival = { readonly name: string; readonly kind: Kind; readonly shape: Pick<Shape, "binary"> };

type Result = { readonly value: number; readonly detail: string };
export type Round = { readonly quorate: Result; readonly other: Result };

const QUORATE: Rival = { name: "quorate", kind: "quorate", shape: {} };
const ETCD: Rival = { name: "etcd", kind: "etcd", shape: {} };

/** Null if the release can't be installed, and the reason was printed. */
export function rivalFor({ release }: { readonly release: boolean }): Rival | null {
  return release ? firstRelease() : ETCD;
}

/** The first release, in a folder that is removed when this process ends. */
function firstRelease(): Rival | null {
  const folder = mkdtempSync(join(tmpdir(), "quorate-release-"));
  process.once("exit", () => rmSync(folder, { recursive: true, force: true }));
  say(`Installing ${RELEASE}`);
  if (!installRelease(folder)) return null;
  return { name: RELEASE, kind: "quorate", shape: { binary: join(folder, "packages/node/bin/quorate.mjs") } };
}

/** The order alternates, so that a machine that becomes slower or faster during the run favours neither. `round` counts from 0. */
export async function measureBoth(
  figure: Figure,
  rival: Rival,
  { round, rounds }: { readonly round: number; readonly rounds: number },
  folderOf: (kind: Kind) => string,
): Promise<Round> {
  const measure = async ({ name, kind, shape }: Rival): Promise<Result> => {
    // Each figure gets new servers, so that earlier ones don't affect it.
    say(`${figure.name}: ${name}${rounds === 1 ? "" : `, round ${round + 1} of ${rounds}`}`);
    const servers = await Servers.start(kind, folderOf(kind), { ...figure.shape, ...shape });
    try {
      return await figure.measure(servers);
    } finally {
      await servers.close();
    }
  };
  if (round % 2 === 0) {
    const quorate = await measure(QUORATE);
    return { quorate, other: await measure(rival) };
  }
  const other = await measure(rival);
  return { other, quorate: await measure(QUORATE) };
}
