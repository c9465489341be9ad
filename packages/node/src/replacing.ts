/** Advice for an operator whose member has lost its data. */

/** The protocols whose members never change. They are named here, so that a message need not load one. */
const FIXED: readonly string[] = ["fixed-leader", "paxos-rounds"];

const RESTORE = "save a snapshot of another member (snapshot save), and restore all members from it (snapshot restore)";

export function hasFixedMembers(protocol: string): boolean {
  return FIXED.includes(protocol);
}

/** How to replace a member, as the end of a sentence. */
export function replacing(who: string, isFixed = false): string {
  return isFixed
    ? `${RESTORE}, since this protocol can't replace one`
    : `remove ${who} (member remove), add it again (member add), and start it with an empty directory and ` +
        "--initial-cluster-state existing";
}

/** The same for a directory that can't be read, whose protocol is therefore not known. */
export const REPLACING_ANY: string = `${replacing("this member")}. With ${FIXED.join(" or ")}, ${RESTORE} instead`;
