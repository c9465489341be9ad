/** The writes of the client with many keys, and the changes that each has to cause. Nothing here talks to a member. */

import { includes } from "../../client.ts";
import type { Keys, Request } from "../../client.ts";
import type { Random } from "../../random.ts";
import { sized } from "../../values.ts";

/** The other clients' watchers don't see these keys: they would have time for nothing else. */
export const ALL: Keys = { type: "prefix", name: "many/" };

/** The keys are in folders of folders. Deleting an inner one is a short command for a member, and an outer one a long command. */
const FOLDERS = 4;
const KEYS_IN_FOLDER = 600;
/** A transaction may have 128 operations. */
const PUTS = 120;
/** A member keeps small and large values in different forms. Null stands for a few bytes. */
const SIZES: readonly (number | null)[] = [null, null, null, 200, 200, 1_000];
/** A lease ends once it has so many keys, which is a long command too. */
const LEASED_KEYS = 600;
const PERCENT = { deleting: 8, leasing: 20 };

type Put = { readonly key: string; readonly value: string };
type Deletion = { readonly key: string; readonly value: null };

export type Step =
  | { readonly type: "put"; readonly isLeased: boolean; readonly changes: readonly Put[] }
  | { readonly type: "delete"; readonly keys: Keys; readonly changes: readonly Deletion[] }
  | { readonly type: "endLease"; readonly changes: readonly Deletion[] };

export class Steps {
  readonly #random: Random;
  /** The keys after all steps so far, and whether each belongs to the lease. */
  readonly #keys = new Map<string, boolean>();
  #count = 0;

  constructor(random: Random) {
    this.#random = random;
  }

  /** All earlier steps have to be done before it. */
  next(): Step {
    const step = this.#choose();
    const isLeased = step.type === "put" && step.isLeased;
    for (const { key, value } of step.changes) {
      if (value === null) this.#keys.delete(key);
      else this.#keys.set(key, isLeased);
    }
    this.#count += 1;
    return step;
  }

  #choose(): Step {
    const random = this.#random;
    const leased = [...this.#keys].flatMap(([key, isLeased]) => (isLeased ? [key] : []));
    if (leased.length >= LEASED_KEYS) return { type: "endLease", changes: deletionsOf(leased) };
    if (random.chance(PERCENT.deleting)) {
      const keys = folderOf(random, random.integer(1, 2));
      return {
        type: "delete",
        keys,
        changes: deletionsOf([...this.#keys.keys()].filter((key) => includes(keys, key))),
      };
    }
    const names = new Set(Array.from({ length: PUTS }, () => keyOf(random)));
    const changes = [...names].map((key, at) => {
      const [text, size] = [`${this.#count}.${at}`, random.pick(SIZES)];
      return { key, value: size === null ? text : sized(text, size) };
    });
    return { type: "put", isLeased: random.chance(PERCENT.leasing), changes };
  }
}

/** The operations of a step in a transaction. A lease can't end in one. */
export function requestsOf(step: Exclude<Step, { readonly type: "endLease" }>, lease: string): readonly Request[] {
  if (step.type === "delete") return [{ type: "delete", keys: step.keys }];
  return step.changes.map(({ key, value }) => ({ type: "put", key, value, lease: step.isLeased ? lease : "0" }));
}

/** A random folder so many levels below that of all keys. */
export function folderOf(random: Random, depth: number): Keys {
  const path = Array.from({ length: depth }, () => `${random.integer(1, FOLDERS)}/`);
  return { type: "prefix", name: `${ALL.name}${path.join("")}` };
}

function keyOf(random: Random): string {
  return `${folderOf(random, 2).name}${random.integer(1, KEYS_IN_FOLDER)}`;
}

function deletionsOf(keys: readonly string[]): readonly Deletion[] {
  return keys.toSorted().map((key) => ({ key, value: null }));
}
