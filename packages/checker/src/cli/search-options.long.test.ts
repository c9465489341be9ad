/** Options of `run` that leave the verdict as it is. Only the details of a result show whether they have reached the search. */

import { readdirSync } from "node:fs";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { isLocal } from "../disk/search-folders.ts";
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

test("with --disk and little memory, states go to files, the counts stay, and the files are removed", async () => {
  workplace.write("spilled/kept", "");
  workplace.write(
    "square.ts",
    `import { readdirSync } from "node:fs";
    import { syncBuiltinESMExports } from "node:module";
    import os from "node:os";
    import { model, spec, value } from "@quorate/checker";
    // The command looks at the free memory once before the search. This leaves room for a thousand states.
    const [{ freemem }, answers] = [os, [200_000]];
    os.freemem = () => answers.pop() ?? freemem();
    syncBuiltinESMExports();
    const up = (name) => (state) => ({ [name]: (state[name] + 1) % 100 });
    const actions = (action) => ({ x: action(up("x")), y: action(up("y")) });
    const sometimes = { onDisk: ({ x, y }) => x + y === 198 && readdirSync("spilled").length > 1 };
    export default spec({ about: "A square.", build: () => model({ x: value(0), y: value(0) }, { actions, sometimes }) });`,
  );
  const result = await resultOf("square.ts", "--disk", "spilled");
  expect(result).toMatchObject({ code: EXIT.ok, distinct: 10_000, generated: 20_001, depth: 199 });
  expect(readdirSync(join(workplace.folder, "spilled"))).toEqual(["kept"]);
});

test("with --disk, the files of a killed run are removed by the next one, or else named", async () => {
  workplace.write("left/kept", "");
  workplace.write(
    "killed-square.ts",
    `import { syncBuiltinESMExports } from "node:module";
    import os from "node:os";
    import { model, spec, value } from "@quorate/checker";
    const [{ freemem }, answers] = [os, [200_000]];
    os.freemem = () => answers.pop() ?? freemem();
    syncBuiltinESMExports();
    const up = (name) => (state) => ({ [name]: (state[name] + 1) % 100 });
    const actions = (action) => ({ x: action(up("x")), y: action(up("y")) });
    const always = { alive: ({ x, y }) => x + y < 198 || process.kill(process.pid, "SIGKILL") };
    export default spec({ about: "A square.", build: () => model({ x: value(0), y: value(0) }, { actions, always }) });`,
  );
  const folder = join(workplace.folder, "left");
  await workplace.check("run", "killed-square.ts", "--disk", "left");
  const [, left = ""] = readdirSync(folder).sort();
  expect(readdirSync(join(folder, left))).toContain("states");
  const { stderr, code } = await workplace.check("run", "counter.ts:holds", "--disk", "left");
  expect([code, stderr]).toEqual([EXIT.ok, expect.stringContaining(join("left", left))]);
  expect(readdirSync(folder).sort()).toEqual(isLocal(folder) ? ["kept"] : ["kept", left]);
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

test("with --continue, a violation is still reported if a later search can't be made", async () => {
  workplace.write(
    "misspelt.ts",
    `import { cluster, spec } from "@quorate/checker";
    const start = () => ({ state: { durable: null, volatile: 0 }, effects: [{ type: "setTimer", timer: "tick" }] });
    const step = () => ({ state: { durable: null, volatile: 1 }, effects: [] });
    const nodes = { a: { protocol: { name: "once", initial: () => null, start, step }, config: null } };
    const clients = { client: { to: ["a"], requests: [{ type: "go" }] } };
    const always = { idle: (s) => s.node("a").state.volatile === 0, other: () => true };
    export default spec({ about: "One step.", build: () => cluster({ nodes, clients, always, timeouts: { tik: 1 } }) });`,
  );
  const { stdout, stderr, code } = await workplace.check("run", "misspelt.ts", "--continue");
  expect(stdout).toContain("Property idle does not hold");
  expect(stdout).toContain("Saved as traces/misspelt-custom-idle.itf.json");
  expect(stderr).toMatch(/search for further violations has failed.*timeouts names tik/);
  expect(code).toBe(EXIT.load);
});
