/** A member in a separate process on this machine. */

import { spawn } from "node:child_process";
import type { ChildProcess } from "node:child_process";
import { createInterface } from "node:readline";
import { setTimeout as sleep } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import pc from "picocolors";
import * as z from "zod";
import { prettyLine } from "../telemetry/pretty.ts";
import { EXIT, UserError } from "../exit.ts";
import type { ExitCode } from "../exit.ts";

export type LocalMemberPlan = {
  readonly name: string;
  /** From 0. */
  readonly number: number;
  readonly dataDir: string;
  /** The arguments of `quorate`. */
  readonly words: readonly string[];
};

/** The URLs at which this machine reaches a member. */
export type LocalUrls = { readonly clientUrl: string; readonly metricsUrl: string };

/** A member's second message, once it has its ports. The user's flags may replace the planned ones, also by port 0. */
const listening = z.object({ clients: z.tuple([z.string()], z.string()), metrics: z.tuple([z.string()], z.string()) });

const COMMAND = fileURLToPath(new URL("../../bin/quorate.cjs", import.meta.url));
const COLOURS = [pc.cyan, pc.magenta, pc.yellow, pc.blue, pc.green];
const PROBE_MS = 100;
/** A member that has not stopped by then is killed. */
const STOP_MS = 15_000;
const LAST_LINES = 5;

/** The user's variables, without the file of flags, which describes a single member. */
export function memberEnvironment(): NodeJS.ProcessEnv {
  return { ...process.env, QUORATE_CONFIG_FILE: "" };
}

export class LocalMember {
  readonly plan: LocalMemberPlan;
  /** Resolves when the process has ended, with the reason. */
  readonly ended: Promise<string>;
  readonly #child: ChildProcess;
  readonly #lastLines: string[] = [];
  #exitCode: number | null = null;
  #isStopping = false;
  /** Null until the member has its ports. An answer there would come from another process. */
  #urls: LocalUrls | null = null;

  constructor(plan: LocalMemberPlan, showsLogs: boolean) {
    this.plan = plan;
    this.#child = spawn(process.execPath, [COMMAND, ...plan.words], {
      // Ctrl-C reaches only this process, which then stops the members. If it ends, they notice by the closed channel.
      detached: true,
      stdio: ["ignore", "pipe", "pipe", "ipc"],
      env: memberEnvironment(),
    });
    for (const stream of [this.#child.stdout, this.#child.stderr]) {
      if (stream !== null) createInterface({ input: stream }).on("line", (line) => this.#onLine(line, showsLogs));
    }
    this.#child.on("message", (message) => {
      if (message === "listening") return;
      const { clients, metrics } = listening.parse(message);
      this.#urls = { clientUrl: reachable(clients[0]), metricsUrl: reachable(metrics[0]) };
    });
    this.ended = new Promise((resolve) => {
      this.#child.once("error", (error) => resolve(`it could not be started (${error.message})`));
      this.#child.once("close", (code, signal) => {
        this.#exitCode = code;
        resolve(signal === null ? `exit code ${code ?? "unknown"}` : `killed by ${signal}`);
      });
    });
  }

  get isStopping(): boolean {
    return this.#isStopping;
  }

  /**
   * Resolves with its URLs when the member serves.
   *
   * @throws UserError (by rejection) if it exits instead, or does not serve within `withinMs`
   */
  async ready(withinMs: number): Promise<LocalUrls> {
    const deadline = performance.now() + withinMs;
    const end = this.ended.then((how): never => {
      throw this.#failure(`has ended: ${how}`);
    });
    while (true) {
      const urls = this.#urls;
      if (urls !== null && (await Promise.race([end, isReady(urls.metricsUrl)]))) return urls;
      if (performance.now() > deadline) throw this.#failure(`does not serve after ${withinMs / 1000} s`);
      await Promise.race([end, sleep(PROBE_MS)]);
    }
  }

  /** Stops the member normally, and waits for it. */
  async stop(): Promise<void> {
    this.#isStopping = true;
    this.#child.kill("SIGTERM");
    const kill = setTimeout(() => this.#child.kill("SIGKILL"), STOP_MS);
    await this.ended;
    clearTimeout(kill);
  }

  #onLine(line: string, isShown: boolean): void {
    const { name, number } = this.plan;
    const text = prettyLine(line);
    this.#lastLines.push(text);
    if (this.#lastLines.length > LAST_LINES) this.#lastLines.shift();
    const colour = COLOURS[number % COLOURS.length] ?? String;
    if (isShown) process.stderr.write(`${colour(`${name} |`)} ${text}\n`);
  }

  #failure(what: string): UserError {
    const lines = this.#lastLines.map((line) => `  ${line}`).join("\n");
    const known = Object.values<ExitCode>(EXIT).find((code) => code === this.#exitCode && code !== EXIT.ok);
    const hint = known === EXIT.system ? "\nAnother --base-port gives all members other ports." : "";
    return new UserError(known ?? EXIT.unavailable, `${this.plan.name} ${what}. The end of its log:\n${lines}${hint}`);
  }
}

/** Replaces a host that means every address of this machine by one of them. */
function reachable(url: string): string {
  return url.replace("//0.0.0.0:", "//127.0.0.1:").replace("//[::]:", "//[::1]:");
}

/** A learner counts too: it serves as far as it can until it is promoted. */
async function isReady(metricsUrl: string): Promise<boolean> {
  try {
    return (await fetch(`${metricsUrl}/readyz?exclude=non_learner`)).ok;
  } catch {
    // Nothing listens there yet.
    return false;
  }
}
