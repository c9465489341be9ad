import type { Permutation } from "./renaming.ts";

/** More would take more time and memory for each state than they save. */
const PERMUTATIONS_MAX = 250;
/** The possible ones among more than these are not looked for. */
const CANDIDATES_MAX = 50_000;

/** All permutations of interchangeable names that a state space allows. They form a group. */
export class Permutations {
  /** Whether any two names are declared as interchangeable. */
  readonly hasNames: boolean;
  /** The first one leaves all names as they are. */
  readonly all: readonly Permutation[];
  readonly #names: readonly string[];
  /** By two numbers: that of the permutation with the effect of both, one after the other. */
  readonly #products: Int32Array;

  /**
   * If there are too many permutations, some names keep their places: what is left is still a group.
   *
   * @param lists names that can be exchanged with the others of their list
   * @param isPossible whether the state space is the same after a permutation, as far as can be told without exploring it
   */
  constructor(lists: readonly (readonly string[])[], isPossible: (permutation: Permutation) => boolean) {
    this.hasNames = lists.some((names) => names.length > 1);
    let exchanged = lists;
    let all = permutationsOf(exchanged)?.filter(isPossible);
    while (all === undefined || all.length > PERMUTATIONS_MAX) {
      exchanged = withoutOne(exchanged);
      all = permutationsOf(exchanged)?.filter(isPossible);
    }
    this.all = all;
    this.#names = lists.flat();
    this.#products = this.#multiply();
  }

  get count(): number {
    return this.all.length;
  }

  /** The permutation with the effect of `first` and then `second`. */
  product(first: number, second: number): number {
    return this.#products[first * this.count + second] as number;
  }

  #multiply(): Int32Array {
    const textOf = (nameOf: (name: string) => string): string => JSON.stringify(this.#names.map(nameOf));
    const numbers = new Map(this.all.map((one, index) => [textOf((name) => one.get(name) ?? name), index]));
    const products = new Int32Array(this.count ** 2);
    for (const [first, one] of this.all.entries()) {
      for (const [second, other] of this.all.entries()) {
        const text = textOf((name) => {
          const between = one.get(name) ?? name;
          return other.get(between) ?? between;
        });
        products[first * this.count + second] = numbers.get(text) as number;
      }
    }
    return products;
  }
}

/** All permutations of the names of each list; undefined if there are far too many. */
function permutationsOf(lists: readonly (readonly string[])[]): readonly Permutation[] | undefined {
  if (lists.reduce((product, names) => product * factorial(names.length), 1) > CANDIDATES_MAX) return undefined;
  return lists.reduce<readonly Permutation[]>(
    (before, names) => before.flatMap((one) => arrangements(names).map((next) => withNames(one, names, next))),
    [new Map()],
  );
}

/** The lists without the last name of the longest one. */
function withoutOne(lists: readonly (readonly string[])[]): readonly (readonly string[])[] {
  const longest = lists.reduce((most, names) => Math.max(most, names.length), 0);
  const at = lists.findIndex((names) => names.length === longest);
  return lists.with(at, (lists[at] ?? []).slice(0, -1));
}

function factorial(count: number): number {
  let product = 1;
  for (let factor = 2; factor <= count; factor++) product *= factor;
  return product;
}

/** Every order of the names; the first is the given one. */
function arrangements(names: readonly string[]): readonly (readonly string[])[] {
  if (names.length <= 1) return [names];
  return names.flatMap((name, index) => arrangements(names.toSpliced(index, 1)).map((rest) => [name, ...rest]));
}

function withNames(before: Permutation, names: readonly string[], next: readonly string[]): Permutation {
  const changed = names.flatMap((name, index) => (next[index] === name ? [] : [[name, next[index] ?? name] as const]));
  return new Map([...before, ...changed]);
}
