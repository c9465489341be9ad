/** The first chunk of a snapshot: the small fields of the state, and which chunks follow. */

import { InvariantViolation } from "@quorate/core";
import type { Plain } from "@quorate/core";
import { isAlarmType, isMembers } from "./commands.ts";
import { hasFields, isBoolean, isCount, isListOf, isMemberId, isOneOf, isPositive } from "./plain.ts";
import type { Check } from "./plain.ts";
import type { StoreState } from "./state.ts";
import type { Shape } from "./tree/shape.ts";

/** A store without segments has the format that earlier versions read too. */
export const FORMAT = { withoutSegments: 2, withSegments: 3 } as const;

/** In the order of the chunks. */
const TREES = ["current", "history", "changes", "leases", "attachments"] as const;
export type TreeName = (typeof TREES)[number];

export type TreeManifest = { readonly leaves: number; readonly shape: Shape };

/** After the other trees come the leaves and the filter of each closed segment, and then the leaves of the open one. */
export type SegmentsManifest = {
  readonly closed: readonly { readonly versions: TreeManifest; readonly end: number; readonly hasFilter: boolean }[];
  readonly open: TreeManifest;
};

export type Manifest = Omit<StoreState, TreeName | "swept" | "deletions" | "segments"> & {
  readonly format: number;
  readonly trees: { readonly [N in TreeName]: TreeManifest };
  readonly segments?: SegmentsManifest;
};

/** The number of chunks of the snapshot, with the manifest. */
export function chunkCountOf({ trees, segments }: Manifest): number {
  const count = TREES.reduce((sum, name) => sum + trees[name].leaves, 1);
  if (segments === undefined) return count;
  const { closed, open } = segments;
  return closed.reduce(
    (sum, { versions, hasFilter }) => sum + versions.leaves + Number(hasFilter),
    count + open.leaves,
  );
}

const isTree = hasFields({ leaves: isCount, shape: isListOf(isListOf(isPositive)) });
const commonFields: Readonly<Record<string, Check>> = {
  revision: isPositive,
  compacted: (value) => value === -1 || isCount(value),
  grants: isCount,
  lessorTerm: isCount,
  members: isMembers,
  removedMembers: isListOf(isMemberId),
  alarms: isListOf(hasFields({ member: isMemberId, alarm: isAlarmType })),
  trees: hasFields(Object.fromEntries(TREES.map((name) => [name, isTree]))),
};
const isWithoutSegments = hasFields({
  ...commonFields,
  format: isOneOf(FORMAT.withoutSegments),
  segments: (value) => value === undefined,
});
const isWithSegments = hasFields({
  ...commonFields,
  format: isOneOf(FORMAT.withSegments),
  segments: hasFields({
    closed: isListOf(hasFields({ versions: isTree, end: isPositive, hasFilter: isBoolean })),
    open: isTree,
  }),
});

const isLater = hasFields({ format: (value) => typeof value === "number" && value > FORMAT.withSegments });

function isManifest(value: Plain): value is Manifest {
  return isWithoutSegments(value) || isWithSegments(value);
}

/** The members in a snapshot, without reading its trees. Other chunks may come before the store's. Null if it has no valid manifest. */
export function membersIn(chunks: readonly Plain[]): Pick<StoreState, "members" | "removedMembers"> | null {
  const manifest = chunks.find(isManifest);
  return manifest === undefined ? null : { members: manifest.members, removedMembers: manifest.removedMembers };
}

/** @throws InvariantViolation if the chunk is not a manifest that this version reads */
export function checkedManifest(chunk: Plain): Manifest {
  if (isManifest(chunk)) return chunk;
  if (isLater(chunk)) throw new InvariantViolation("a later version of quorate wrote this snapshot; use that version");
  const formats = Object.values(FORMAT).join(" or ");
  throw new InvariantViolation(`a snapshot of a store begins with a manifest of format ${formats}; this one does not`);
}
