/**
 * Makes the disks of some members slow. Their pages and entries then pile up in memory, and a crash at the end finds several writes
 * half done.
 */

import type { Fault } from "../schedule.ts";
import { memberOf, wait } from "../stage.ts";
import type { Stage } from "../stage.ts";

export async function slowDisks(
  stage: Stage,
  { whom, delayMs, ms, crashes }: Extract<Fault, { readonly type: "slowDisk" }>,
): Promise<void> {
  const { cluster, delays, note } = stage;
  if (delays === null) throw new Error("The members' disks can't be made slow.");
  const names = whom === "all" ? cluster.names : [await memberOf(stage, whom)];
  note(`each flush of ${names.join(", ")} takes ${delayMs} ms longer`);
  for (const name of names) delays.set(name, delayMs);
  await wait(ms);
  if (crashes) {
    note(`  kill -9 ${names.join(", ")}`);
    await Promise.all(names.map((name) => cluster.kill(name)));
  }
  for (const name of names) delays.clear(name);
  if (crashes) await Promise.all(names.map((name) => cluster.start(name)));
}
