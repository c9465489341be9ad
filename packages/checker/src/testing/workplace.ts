/** A user's folder in which tests run the command. It contains the fixtures, and has the checker as a dependency. */

import type { ChildProcess } from "node:child_process";
import { spawn } from "node:child_process";
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { text } from "node:stream/consumers";
import { fileURLToPath } from "node:url";

const CHECKER = fileURLToPath(new URL("../..", import.meta.url));

/** The end of a report, as programs search for it that read TLC's output. */
export const TLC_LINES: RegExp =
  /\d+ states generated, \d+ distinct states found, \d+ states left on queue\.\nThe depth of the (complete )?state graph search is \d+\.\nThe average outdegree of the state graph is \d+\.\d+ \(minimum is \d+, the maximum \d+ and the 95th percentile is \d+\)\.\n$/;

/** A command's output and exit code. */
export interface Ended {
  readonly stdout: string;
  readonly stderr: string;
  readonly code: number | null;
}

export class Workplace {
  readonly folder: string = mkdtempSync(join(tmpdir(), "quorate-"));
  /** `quorate-check` as a command for a shell. */
  readonly commandLine: string = `'${process.execPath}' '${join(CHECKER, "bin/check.mjs")}'`;

  constructor() {
    cpSync(join(CHECKER, "src/cli/fixtures"), this.folder, { recursive: true });
    this.write("package.json", `{ "type": "module" }`);
    mkdirSync(join(this.folder, "node_modules/@quorate"), { recursive: true });
    symlinkSync(CHECKER, join(this.folder, "node_modules/@quorate/checker"));
  }

  /** Runs `quorate-check` with these words. */
  check(...words: readonly string[]): Promise<Ended> {
    return this.checkIn(".", words);
  }

  /** Runs `quorate-check` in a folder below this one. */
  checkIn(folder: string, words: readonly string[], environment: NodeJS.ProcessEnv = {}): Promise<Ended> {
    return ended(this.start(folder, words, environment));
  }

  /** Starts `quorate-check`, and calls `onStart` once the fixture reports on standard error that it has started. */
  checkUntilUnderWay(words: readonly string[], onStart: (child: ChildProcess) => void): Promise<Ended> {
    const child = this.start(".", words, {});
    let said = "";
    child.stderr?.on("data", (chunk: Buffer) => {
      const wasUnderWay = said.includes("under way");
      said += chunk.toString();
      if (!wasUnderWay && said.includes("under way")) onStart(child);
    });
    return ended(child);
  }

  write(file: string, content: string): void {
    mkdirSync(dirname(join(this.folder, file)), { recursive: true });
    writeFileSync(join(this.folder, file), content);
  }

  read(file: string): string {
    return readFileSync(join(this.folder, file), "utf8");
  }

  remove(): void {
    rmSync(this.folder, { recursive: true });
  }

  /** Starts `quorate-check` in a folder below this one, for tests that end it themselves. */
  start(folder: string, words: readonly string[], environment: NodeJS.ProcessEnv): ChildProcess {
    return spawn(process.execPath, [join(CHECKER, "bin/check.mjs"), ...words], {
      cwd: join(this.folder, folder),
      // The tests' own environment must not make the command print colours.
      env: { PATH: process.env["PATH"], ...environment },
      stdio: ["ignore", "pipe", "pipe"],
    });
  }
}

/** The signals with which Node ends after a fault of its own. No test expects that, and only standard error shows the cause. */
const CRASHES: readonly (NodeJS.Signals | null)[] = ["SIGABRT", "SIGBUS", "SIGILL", "SIGSEGV", "SIGTRAP"];

async function ended(child: ChildProcess): Promise<Ended> {
  const { stdout, stderr } = child;
  if (stdout === null || stderr === null) throw new Error("The command prints to pipes.");
  const exit = new Promise<number | null>((resolve, reject) => child.on("close", resolve).on("error", reject));
  const [printed, said, code] = await Promise.all([text(stdout), text(stderr), exit]);
  if (CRASHES.includes(child.signalCode)) throw new Error(`The command crashed with ${child.signalCode}:\n${said}`);
  return { stdout: printed, stderr: said, code };
}
