import { execFileSync } from "node:child_process";
import { fileURLToPath } from "node:url";
import { expect, test } from "vitest";

test("a member's modules are loaded with the settings of its start", () => {
  // In a process of its own, since the settings stay. V8 computes the tag from all of them.
  const script = `
    import { cachedDataVersionTag } from "node:v8";
    import { startCompilingLittle } from "../compiler.ts";
    import { beforeServing } from "./before-serving.ts";
    beforeServing();
    const whileLoading = cachedDataVersionTag();
    console.log(whileLoading === (await startCompilingLittle(async () => cachedDataVersionTag())));
  `;
  const words = ["--import", "tsx", "--input-type=module", "--eval", script];
  const cwd = fileURLToPath(new URL(".", import.meta.url));

  expect(execFileSync(process.execPath, words, { encoding: "utf8", cwd })).toContain("true");
});
