/** Both commands, if they run on after their terminal was closed. */

import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { stripVTControlCharacters } from "node:util";
import { freePorts } from "@quorate/node";
import { describe, expect, onTestFinished, test } from "vitest";

const PACKAGES = fileURLToPath(new URL("../../packages", import.meta.url));
const hasScript = process.platform === "linux" && spawnSync("script", ["--version"]).status === 0;

/** The command gets a session of its own, so that the end of the terminal sends it no signal. */
const SCRIPT = `trap '' HUP
setsid sh -c 'echo $$ > pid; exec "$@"' - "$@"
echo $? > code
`;

/** Runs a command on a terminal until it shows `text`. Then closes the terminal, and interrupts the command. */
async function interruptedWithoutTerminal(words: readonly string[], text: RegExp) {
  const folder = mkdtempSync(join(tmpdir(), "quorate-terminal-"));
  const read = (file: string) => (existsSync(join(folder, file)) ? readFileSync(join(folder, file), "utf8") : "");
  writeFileSync(join(folder, "run.sh"), SCRIPT);
  const line = ["exec sh run.sh", ...[process.execPath, ...words].map((word) => `'${word}'`)].join(" ");
  const terminal = spawn("script", ["--quiet", "--command", line, "/dev/null"], { cwd: folder });
  onTestFinished(() => {
    terminal.kill("SIGKILL");
    if (read("pid") !== "" && read("code") === "") process.kill(Number(read("pid")), "SIGKILL");
    rmSync(folder, { recursive: true });
  });
  let shown = "";
  terminal.stdout.on("data", (piece: Buffer) => (shown += piece.toString()));
  await expect.poll(() => shown).toMatch(text);
  terminal.kill("SIGKILL");
  await once(terminal, "exit");
  process.kill(Number(read("pid")), "SIGINT");
  await expect.poll(() => read("code")).toMatch(/\n/);
  return { shown: stripVTControlCharacters(shown), code: Number(read("code")) };
}

describe.skipIf(!hasScript)("after its terminal was closed", () => {
  test("a member, which has written readable lines there, stops as usual", async () => {
    const [peer = 0] = await freePorts(1);
    const urls = ["--listen-peer-urls", `http://127.0.0.1:${peer}`, "--listen-client-urls", "http://127.0.0.1:0"];
    const words = [join(PACKAGES, "node/bin/quorate.cjs"), "serve", "--name", "a", ...urls];
    const { shown, code } = await interruptedWithoutTerminal(words, /serving/);
    expect(shown).toMatch(/^[^{]*\bstarting\b/);
    expect(code).toBe(0);
  });

  test("a search ends with the code for output that can't be written", async () => {
    const words = [
      join(PACKAGES, "checker/bin/check.mjs"),
      "run",
      join(PACKAGES, "checker/src/cli/fixtures/endless.ts"),
    ];
    expect((await interruptedWithoutTerminal(words, /generated/)).code).toBe(153);
  });
});
