import { expect, test } from "vitest";
import { forAll } from "./for-all.ts";
import { functionOf, model, setOf } from "./model/model.ts";
import type { PlainSet } from "./model/model.ts";
import { run } from "./run.ts";
import { countingCluster } from "./testing/counting.ts";
import { failureOf } from "./testing/failure.ts";
import { compareReduced } from "./testing/reduced.ts";

const NAMES = ["ada", "bob", "cyn"] as const;
type Name = (typeof NAMES)[number];
type State = { readonly count: Record<Name, number>; readonly done: PlainSet<Name> };
type Claim = (state: State, name: Name) => boolean;

/** Each name counts up to `top`, and is then done. */
const counters = (options: object, top = 2) =>
  model(
    { count: functionOf<Name, number>(NAMES, 0), done: setOf<Name>() },
    {
      actions: (action) => ({
        go: action({ name: NAMES }, (s, { name }) =>
          s.count[name] < top ? { count: { [name]: s.count[name] + 1 } } : { done: { add: [name] } },
        ),
      }),
      ...options,
    },
  );

const CLAIMS: Record<string, Claim> = {
  "holds everywhere": (s, name) => s.count[name] <= 2,
  "fails for the last name alone": (s, name) => name !== "cyn" || s.count[name] < 2,
  "fails for the first name alone": (s, name) => name !== "ada" || s.count[name] < 2,
  "reads a set late": (s, name) => s.count[name] < 2 || !s.done.has(name),
  "makes one name read a whole set": (s, name) =>
    !s.done.some((other) => other === "cyn" && name === "bob" && s.count[name] < 2),
  "holds nowhere": (s, name) => name !== "bob" || s.count[name] < 0,
  "holds only in the end": (s, name) => s.done.has(name),
};

const PLACES: Record<string, (predicate: (state: State) => boolean) => object> = {
  always: (it) => ({ always: { it } }),
  sometimes: (it) => ({ sometimes: { it } }),
  quiescent: (it) => ({ quiescent: { it } }),
  eventually: (it) => ({ eventually: { it }, fairness: { go: "weak" } }),
  "a condition": (it) => ({ leadsTo: { it: [it, () => false] }, fairness: { go: "weak" } }),
  "a goal": (it) => ({ leadsTo: { it: [() => true, it] }, fairness: { go: "weak" } }),
  constraint: (it) => ({ constraint: it }),
};

async function findings(options: object) {
  try {
    const { verdict, distinct, generated, depth, properties, failure } = await run(counters(options));
    expect(failure).toBeNull();
    return { verdict, distinct, generated, depth, properties };
  } catch (error) {
    // Any other error would be the same in both forms, and so pass for an equal result.
    if (!String(error).includes("its constraint excludes every initial state")) throw error;
    return String(error);
  }
}

test.each(Object.entries(PLACES))("as %s, it gives the same results and traces as every", async (_, place) => {
  const seen = new Set<string>();
  for (const [about, claim] of Object.entries(CLAIMS)) {
    const plain = await findings(place((s) => NAMES.every((name) => claim(s, name))));
    expect(await findings(place(forAll(NAMES, claim))), about).toEqual(plain);
    seen.add(JSON.stringify(plain));
  }
  expect(seen.size).toBeGreaterThan(1);
});

test("a claim is called for the values that it reads, and not for their combinations", async () => {
  const callsWith = async (make: (claim: Claim) => (state: State) => boolean) => {
    let calls = 0;
    const it = make((s, name) => ++calls > 0 && s.count[name] <= 15);
    expect((await run(counters({ always: { it } }, 15))).verdict).toBe("holds");
    return calls;
  };
  expect(await callsWith((claim) => (s) => NAMES.every((name) => claim(s, name)))).toBeGreaterThan(3 * 16 ** 3);
  expect(await callsWith((claim) => forAll(NAMES, claim))).toBeLessThan(200);
});

test("all claims get one view of the state, since each view takes memory for every slot", async () => {
  const views = new Set<State>();
  await run(counters({ always: { it: forAll(NAMES, (s: State) => views.add(s).size > 0) } }));
  expect(views.size).toBe(1);
});

test.each([
  ["no claim", true],
  ["right", false],
])("a reduced search takes dead messages out only if no claim reads messages: %s does", (reader, isReduced) => {
  const subject = countingCluster({
    always: { it: forAll(["left", "right"], (s, name) => (name === reader ? s.messages.length < 2 : s.node(name).up)) },
  });
  expect(compareReduced(subject, 100)).toMatchObject({ isReduced, verdict: { violated: null } });
});

test("it is an ordinary function too, which stops at the first false claim", () => {
  const asked: number[] = [];
  const isAbove = forAll([1, 2, 3], (n: number, least) => asked.push(least) > 0 && n > least);
  expect([isAbove(2), asked, isAbove(4)]).toEqual([false, [1, 2, 1, 2, 3], true]);
});

test("it holds for no items, and keeps the items that it got", async () => {
  const names: Name[] = [];
  const it = forAll(names, () => false);
  names.push("ada");
  expect((await run(counters({ always: { it } }))).verdict).toBe("holds");
});

test("its items keep their types", async () => {
  const subject = model(
    { queue: functionOf(["ada", "bob"], [] as readonly number[]) },
    {
      actions: (action) => ({ rest: action(() => ({})) }),
      always: { shortQueues: forAll(["ada", "bob"], (s, name) => s.queue[name].length <= 3) },
    },
  );
  expect((await run(subject)).verdict).toBe("holds");
});

test("it works in a cluster", async () => {
  const subject = countingCluster({
    always: { it: forAll(["left", "right"], (s, name) => s.node(name).state?.volatile.seen.includes(2) !== true) },
  });
  const { properties } = await run(subject);
  expect(properties).toContainEqual(expect.objectContaining({ name: "it", verdict: "violated" }));
});

test.each<[Claim, string]>([
  [(_, name) => name !== "cyn" || Math.random() < 0.999_999, "always property it is not pure"],
  [(_, name) => (name !== "cyn" || "yes") as boolean, 'it returned the text "yes" instead of true or false'],
])("a fault in the last claim is the property's: %#", async (claim, message) => {
  expect(failureOf(await run(counters({ always: { it: forAll(NAMES, claim) } }))).message).toContain(message);
});

test("an async claim does not hold inside another predicate", async () => {
  const inner = forAll(NAMES, (() => Promise.resolve(false)) as never);
  const result = await run(counters({ always: { it: forAll([1], (s: State) => inner(s)) } }));
  expect(failureOf(result).message).toContain("it returned a promise, and can't be async");
});

test("wrong arguments are refused", () => {
  expect(() => forAll(new Set(NAMES) as never, () => true)).toThrow("first argument of forAll(...) should be a list");
  expect(() => forAll(NAMES, undefined as never)).toThrow("second argument of forAll(...)");
});
