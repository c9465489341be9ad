/** The libraries that some faults and checks need in the members' processes. */

import { libraryComplaint } from "./c-library.ts";
import { Clocks, findLibfaketime } from "./clocks.ts";
import { Disks } from "./power/disks.ts";
import type { FaultName } from "./schedule.ts";
import { DiskDelays } from "./slow-disk/delays.ts";

export type Equipment = {
  /** Null if members use the machine's clock. */
  readonly clocks: Clocks | null;
  /** Null if this machine can't show what members flush. */
  readonly disks: Disks | null;
  /** Null if disks are never made slow. */
  readonly delays: DiskDelays | null;
  /** The environment of the member that has its data in `data`. */
  readonly environmentOf: (name: string, data: string) => Readonly<Record<string, string>>;
};

/** `directory` gets the files that members share with the harness. */
export function equipmentFor(faults: readonly FaultName[], directory: string): Equipment {
  const clocks = faults.includes("clock") ? clocksIn(directory) : null;
  const disks = faults.includes("power") || libraryComplaint() === null ? new Disks(directory) : null;
  const delays = faults.includes("slowDisk") ? new DiskDelays(directory) : null;
  return {
    clocks,
    disks,
    delays,
    environmentOf(name, data) {
      const parts = [clocks, delays, disks].map((part) => part?.environmentOf(name, data) ?? {});
      const libraries = parts.flatMap(({ LD_PRELOAD: library }) => library ?? []);
      return { ...Object.assign({}, ...parts), ...(libraries.length > 0 ? { LD_PRELOAD: libraries.join(":") } : {}) };
    },
  };
}

function clocksIn(directory: string): Clocks {
  const library = findLibfaketime();
  if (library === null) throw new Error("The fault clock needs libfaketime.");
  return new Clocks(directory, library);
}
