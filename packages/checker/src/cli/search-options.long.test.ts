/** Options of `run` that leave the verdict as it is. Only the details of a result show whether they have reached the search. */

import { afterAll, expect, test } from "vitest";
import { EXIT } from "../exit.ts";
import { Workplace } from "../testing/workplace.ts";

const workplace = new Workplace();
afterAll(() => workplace.remove());

/** A spec with 8 states: three rooms are visited in any order. */
function visits(name: string, options: string): void {
  workplace.write(
    `specs/${name}/spec.ts`,
    `import { model, setOf, spec } from "@quorate/checker";
    const rooms = ["a", "b", "c"];
    const actions = (action) => ({ see: action({ room: rooms }, (_, { room }) => ({ seen: { add: [room] } })) });
    export default spec({ about: "Visits.", build: () => model({ seen: setOf() }, { actions, ${options} }) });`,
  );
}

async function resultOf(...words: readonly string[]) {
  const { stdout, code } = await workplace.check("run", ...words, "--json");
  return { ...JSON.parse(stdout), code };
}

test("--symmetry is used alone, or together with the reductions of --reduce", async () => {
  workplace.write(
    "idle.ts",
    `import { cluster, spec } from "@quorate/checker";
    const idle = () => ({ state: { durable: null, volatile: null }, effects: [] });
    const node = { protocol: { name: "idle", initial: () => null, start: idle, step: idle }, config: null };
    const options = { network: { order: "fifo" }, symmetry: { interchangeable: [["a", "b"]] } };
    export default spec({ about: "Idle nodes.", build: () => cluster({ nodes: { a: node, b: node }, ...options }) });`,
  );
  expect(await resultOf("idle.ts", "--symmetry")).toMatchObject({ reduced: ["symmetry"], notReduced: [] });
  const { reduced, notReduced } = await resultOf("idle.ts", "--symmetry", "--reduce");
  expect(reduced).toContain("symmetry");
  expect(notReduced.join()).toContain("dead messages");
});

test("with --disk, a limit of states ends the search only after a whole level", async () => {
  visits("limited", "");
  const result = await resultOf("limited", "--disk", ".", "--max-states", "5");
  expect(result).toMatchObject({ limit: "max-states", distinct: 1 + 3 + 3 });
});

test("with --disk, a property of whole runs is still judged", async () => {
  visits("live", `fairness: "weak", eventually: { all: ({ seen }) => seen.length === 3 }`);
  expect(await resultOf("live", "--disk", ".")).toMatchObject({ verdict: "holds", code: EXIT.ok });
});

test("with --continue, the counts of an expected violation are not compared", async () => {
  visits("broken", "always: { none: ({ seen }) => seen.length === 0, other: () => true }");
  const expected = { verdict: "violated", property: "none", distinct: 2 };
  const models = { only: { about: "the only one", parameters: {}, gate: false, expect: expected } };
  workplace.write("specs/broken/manifest.json", JSON.stringify({ source: "this test", models }));
  expect(await resultOf("broken:only", "--continue")).toMatchObject({ distinct: 8, code: EXIT.ok });
});
