/**
 * Whether equal messages pile up in the network, or equal writes or effects before a slow disk. Then a search may have no end, however few
 * different messages there are.
 */

import { isRecord } from "@quorate/core";
import type { Plain } from "@quorate/core";
import type { StateDescription } from "../engine/system.ts";
import { isArray } from "../trace/show.ts";
import { itemText } from "../trace/text.ts";

export interface Pile {
  /** The message of which most copies are in flight, as in traces. */
  readonly message: string;
  readonly copies: number;
  /** Set if it is a write or an effect, whose copies wait for the disk of this node. */
  readonly waitsAt?: string;
}

/** Fewer copies are usual where a message is repeated now and then. */
const COPIES_MIN = 10;

/** @param areDisksBounded whether nothing can pile up before a disk, because of `unwrittenMax` */
export function pileIn({ network, nodes }: StateDescription, areDisksBounded = false): Pile | null {
  for (const [waitsAt, node] of Object.entries(isRecord(nodes) && !areDisksBounded ? nodes : {})) {
    const steps = listAt(node, "unwritten");
    const pile = pileOf(steps.flatMap((step) => listAt(step, "effects"))) ?? pileOf(steps);
    if (pile !== null) return { ...pile, waitsAt };
  }
  return network !== undefined && isArray(network) ? pileOf(network) : null;
}

function listAt(record: Plain, field: string): readonly Plain[] {
  const list = isRecord(record) ? record[field] : undefined;
  return list !== undefined && isArray(list) ? list : [];
}

function pileOf(items: readonly Plain[]): Pile | null {
  if (items.length < COPIES_MIN) return null;
  const counts = new Map<string, number>();
  for (const item of items) {
    const text = itemText(item);
    counts.set(text, (counts.get(text) ?? 0) + 1);
  }
  const [message, copies] = [...counts].reduce((most, one) => (one[1] > most[1] ? one : most));
  return copies < COPIES_MIN ? null : { message, copies };
}

export function pileText({ message, copies, waitsAt }: Pile): string {
  if (waitsAt !== undefined) {
    return (
      `Equal writes or effects wait for the disk of ${waitsAt}, such as ${copies} times ${message}, so the search may have no end. ` +
      "Bound them with the cluster's unwrittenMax."
    );
  }
  return (
    `Equal messages pile up, such as ${copies} times ${message}, so the search may have no end. ` +
    "Bound what sends them, for example timers by timeouts."
  );
}
