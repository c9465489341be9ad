/** The servers whose figures are compared, and one round of a comparison. */

import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { installRelease, RELEASE } from "../bench/install-release.ts";
import type { Figure, Result } from "./figures.ts";
import { say } from "./progress.ts";
import { Servers } from "./servers.ts";
import type { Kind, Shape } from "./servers.ts";

export type Rival = { readonly name: string; readonly kind: Kind; readonly shape: Partial<Shape> };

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

/** The order alternates, so that neither gains from being the first. `round` counts from 0. */
export async function measureBoth(
  figure: Figure,
  rival: Rival,
  { round, rounds }: { readonly round: number; readonly rounds: number },
  folderOf: (kind: Kind) => string,
): Promise<Round> {
  const order = round % 2 === 0 ? [QUORATE, rival] : [rival, QUORATE];
  const results: Result[] = [];
  for (const rivals of "measure" in figure ? order.map((of) => [of]) : [order]) {
    const names = rivals.map(({ name }) => name).join(" and ");
    say(`${figure.name}: ${names}${rounds === 1 ? "" : `, round ${round + 1} of ${rounds}`}`);
    results.push(...(await measureOnNew(figure, rivals, folderOf)));
  }
  const [quorate, other] = round % 2 === 0 ? results : results.toReversed();
  if (quorate === undefined || other === undefined) throw new Error(`${figure.name} lacks a result.`);
  return { quorate, other };
}

/** Each figure gets new servers, so that earlier ones don't affect it. */
async function measureOnNew(
  figure: Figure,
  rivals: readonly Rival[],
  folderOf: (kind: Kind) => string,
): Promise<readonly Result[]> {
  const clusters: Servers[] = [];
  try {
    for (const { kind, shape } of rivals)
      clusters.push(await Servers.start(kind, folderOf(kind), { ...figure.shape, ...shape }));
    if ("measureTogether" in figure) return await figure.measureTogether(clusters);
    return await Promise.all(clusters.map((servers) => figure.measure(servers)));
  } finally {
    await Promise.all(clusters.map((servers) => servers.close()));
  }
}
