/** How a search that a limit ended can go on. */

import type { RunResult } from "../run.ts";

interface Places {
  /** The files of `--checkpoint` and `--disk`; null without them. */
  readonly checkpoint: string | null;
  readonly disk: string | null;
  /** Whether the search could go on on a disk. */
  readonly mayUseDisk: boolean;
  /** Whether the file of `--checkpoint` does not exist. */
  readonly isUnsaved?: boolean;
}

/** Lines for the end of a report. */
export function continuationLines(
  {
    limit,
    notSaved,
    notStored,
    fullHeap,
    generated,
  }: Pick<RunResult, "limit" | "notSaved" | "notStored" | "fullHeap"> & { readonly generated?: number },
  { checkpoint, disk, mayUseDisk, isUnsaved = false }: Places,
): readonly string[] {
  if (limit === null) return [];
  const full = limit === "disk" ? [`The folder ${disk} took no more: ${notStored}.`] : [];
  // Only fingerprints and waiting states go to the disk, and they are not in the heap.
  const needsDisk = limit === "memory" && fullHeap === undefined && mayUseDisk;
  if (checkpoint === null) {
    if (needsDisk) return ["With --disk FOLDER, the search goes on when its memory is full."];
    if (limit !== "disk") return [];
    const advice = "With more room there, or in another folder, the search gets further. It begins again, unless";
    return [...full, `${advice} --checkpoint FILE has saved what it found in memory.`];
  }
  if (generated === 0) return [`The search had not begun, so ${checkpoint} was not changed.`];
  if (isUnsaved)
    return [...full, `The search ended before it could be saved in ${checkpoint}, so the next run begins again.`];
  const condition = (): string => {
    if (limit === "max-states" || limit === "max-depth") return `With a higher --${limit}, the`;
    if (fullHeap !== undefined) return "With a larger heap, the";
    if (needsDisk) return "With --disk FOLDER, the";
    return limit === "disk" ? "With more room there, or with another folder, the" : "The";
  };
  return [
    ...full,
    `${condition()} same command goes on from the states that are saved in ${checkpoint}.`,
    ...(notSaved === undefined ? [] : [`What was found after that is not in it: ${notSaved}.`]),
  ];
}
