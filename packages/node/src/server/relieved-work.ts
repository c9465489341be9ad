/** The preparation of a command that may change more than fits into memory, as the end of a lease or a transaction may. */

import { archivedBetween, pagesOf, workOut } from "../store/index.ts";
import type { StoreState } from "../store/index.ts";
import type { StoreCommand } from "../store/types.ts";
import type { Storage } from "../storage/index.ts";
import type { StateSaver } from "./state-saver.ts";

/** As `workOut`, but writes changed pages on the way. Yields the write if the next slice has to wait for it. */
export function* relievedWork(
  store: StoreState,
  command: StoreCommand,
  saver: Pick<StateSaver, "onSwept" | "relieve">,
  storage: Pick<Storage<unknown>, "changedBytes">,
  keptBytesMax?: number,
): Generator<Promise<void> | null, void> {
  let write: Promise<void> | null = null;
  let { changedBytes } = storage;
  const onStep = (before: StoreState, after: StoreState): void => {
    // The command's changes are counted when it is applied.
    saver.onSwept(0, archivedBetween(before, after), storage.changedBytes - changedBytes);
    write = saver.relieve(() => pagesOf(after));
  };
  for (const _ of workOut(store, command, { onStep, keptBytesMax })) {
    yield write;
    write = null;
    ({ changedBytes } = storage);
  }
}
