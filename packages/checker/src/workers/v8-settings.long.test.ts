import { execFileSync } from "node:child_process";
import { expect, onTestFinished, test } from "vitest";
import { EXIT } from "../exit.ts";
import { Workplace } from "../testing/workplace.ts";
import { FLAG_FOR_LONG_SEARCHES, FLAGS_FOR_SEARCHES, flagsForThread } from "./v8-settings.ts";

const OPTIONS = execFileSync(process.execPath, ["--v8-options"], { encoding: "utf8" });

function defaultOf(flag: string) {
  const name = flag.replace(/^--(no-)?|=.*/g, "");
  return new RegExp(`default: (--(no-)?${name}(=\\S+)?)$`, "m").exec(OPTIONS)?.[1];
}

test("the gate survives if V8's settings change at any moment", async () => {
  const ours = [...FLAGS_FOR_SEARCHES, FLAG_FOR_LONG_SEARCHES, ...flagsForThread(2 ** 40)];
  const defaults = ours.map(defaultOf);
  expect(defaults).not.toContain(undefined);
  const at = new Workplace();
  onTestFinished(() => at.remove());
  at.write(
    "changes.cjs",
    `const settings = ${JSON.stringify([ours, defaults])};
    const change = () => settings.reverse()[0].forEach((flag) => require("node:v8").setFlagsFromString(flag));
    if (require("node:worker_threads").isMainThread) setInterval(change, 1).unref();`,
  );
  const spec = `import { model, spec, value } from "@quorate/checker";
    export default spec({ about: "Counts.", build: () => model({ n: value(0), m: value(0) }, {
      actions: (action) => ({ n: action(({ n }) => ({ n: (n + 1) % 200 })), m: action(({ m }) => ({ m: (m + 1) % 200 })) }),
      always: { safe: ({ n, m }) => n + m < 400 },
    }) });`;
  for (const name of "abcd") at.write(`own/${name}/spec.ts`, spec);

  const ended = await at.checkIn(".", ["--specs", "own"], { NODE_OPTIONS: "--require ./changes.cjs" });

  expect(ended).toMatchObject({ code: EXIT.ok });
});

test.for([
  { words: ["run", "./own/spec.ts"], isSet: true },
  { words: ["--specs", "own"], isSet: false },
])("only run lets V8 keep finished tables longer: $words", async ({ words, isSet }) => {
  const at = new Workplace();
  onTestFinished(() => at.remove());
  // The tag changes with V8's settings.
  at.write(
    "tells.cjs",
    `const { cachedDataVersionTag, setFlagsFromString } = require("node:v8");
    if (require("node:worker_threads").isMainThread) process.on("exit", () => {
      const before = cachedDataVersionTag();
      setFlagsFromString(${JSON.stringify(FLAG_FOR_LONG_SEARCHES)});
      console.error("was set:", before === cachedDataVersionTag());
    });`,
  );
  at.write(
    "own/spec.ts",
    `import { model, spec, value } from "@quorate/checker";
    export default spec({ about: "Stays.", build: () => model({ n: value(0) }, {
      actions: (action) => ({ stay: action(() => ({ n: 0 })) }),
      always: { zero: ({ n }) => n === 0 },
    }) });`,
  );

  const { code, stderr } = await at.checkIn(".", words, { NODE_OPTIONS: "--require ./tells.cjs", NO_COLOR: "1" });

  expect([code, /was set: (\w+)/.exec(stderr)?.[1]]).toEqual([EXIT.ok, String(isSet)]);
});
