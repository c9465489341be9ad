/** Quorate as users have it: packed in a fresh clone of the working tree, and installed in a separate project. */

import { spawn, spawnSync } from "node:child_process";
import type { ChildProcess } from "node:child_process";
import { cpSync, existsSync, mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";

const ROOT = fileURLToPath(new URL("../../..", import.meta.url));

export type Ended = { readonly stdout: string; readonly stderr: string; readonly status: number | null };

/** The environment without variables of npm and of this repository's tests, which must not affect other programs. */
const environment = Object.fromEntries(
  Object.entries(process.env).filter(([name]) => !/^(npm_(?!config_)|NODE_OPTIONS|VITEST|QUORATE_)/.test(name)),
);

function run(folder: string, command: string, words: readonly string[]): Ended {
  // A lock file names the versions that this repository has installed, so npm need not ask the registry again.
  const isLocked = existsSync(join(folder, "package-lock.json"));
  const env = isLocked ? { ...environment, npm_config_prefer_offline: "true" } : environment;
  return spawnSync(command, words, { cwd: folder, env, encoding: "utf8" });
}

/** Runs a command. @throws Error with its output if it fails */
function must(folder: string, command: string, ...words: readonly string[]): string {
  const { status, stdout, stderr } = run(folder, command, words);
  if (status !== 0) throw new Error(`${command} ${words.join(" ")} exits with ${status}:\n${stdout}\n${stderr}`);
  return stdout;
}

/** A clone of the working tree, including changes that are not committed. */
export class Clone {
  readonly folder: string = mkdtempSync(join(tmpdir(), "quorate-clone-"));

  constructor() {
    for (const file of must(ROOT, "git", "ls-files", "-z", "--cached", "--others", "--exclude-standard").split("\0")) {
      if (file === "" || !existsSync(join(ROOT, file))) continue;
      mkdirSync(dirname(join(this.folder, file)), { recursive: true });
      cpSync(join(ROOT, file), join(this.folder, file));
    }
    must(this.folder, "git", "init", "--quiet");
    must(this.folder, "git", "add", "--all");
    must(
      this.folder,
      "git",
      "-c",
      "user.name=test",
      "-c",
      "user.email=test@localhost",
      "commit",
      "--quiet",
      "-m",
      "All",
    );
  }

  get address(): string {
    return `git+${pathToFileURL(this.folder).href}`;
  }

  /** Packs these packages, and returns their tarballs. */
  pack(names: readonly string[]): readonly string[] {
    must(this.folder, "npm", "ci", "--loglevel=error");
    const tarballs = join(this.folder, "tarballs");
    mkdirSync(tarballs);
    must(this.folder, "npm", "pack", ...names.flatMap((name) => ["-w", name]), "--pack-destination", tarballs);
    return readdirSync(tarballs).map((file) => join(tarballs, file));
  }

  /** Runs a command to its end. */
  run(command: string, ...words: readonly string[]): Ended {
    return run(this.folder, command, words);
  }

  /** The changes that git reports, without the tarballs. */
  changes(): string {
    return must(this.folder, "git", "status", "--porcelain", "--", ":!tarballs");
  }

  remove(): void {
    rmSync(this.folder, { recursive: true, force: true });
  }
}

/** A project as `npm init` creates it, in a folder with a space in its name. */
export class Project {
  readonly folder: string = mkdtempSync(join(tmpdir(), "a project "));

  constructor(...dependencies: readonly string[]) {
    this.write("package.json", `{ "name": "project", "version": "1.0.0", "type": "commonjs" }`);
    must(this.folder, "npm", "install", "--loglevel=error", "--no-audit", "--no-fund", ...dependencies);
  }

  write(file: string, text: string): void {
    writeFileSync(join(this.folder, file), text);
  }

  /** The pages of Quorate's packages. */
  pages(): readonly string[] {
    const packages = join(this.folder, "node_modules");
    const files = readdirSync(packages, { recursive: true, encoding: "utf8" });
    return files.filter((file) => /^@?quorate[/\\].*\.md$/.test(file)).map((file) => join(packages, file));
  }

  /** Runs an installed command, or else one of the system, to its end. */
  run(command: string, ...words: readonly string[]): Ended {
    const installed = this.#installed(command);
    return run(this.folder, existsSync(installed) ? installed : command, words);
  }

  start(command: string, ...words: readonly string[]): ChildProcess {
    return spawn(this.#installed(command), words, {
      cwd: this.folder,
      env: environment,
      stdio: "ignore",
    });
  }

  remove(): void {
    rmSync(this.folder, { recursive: true, force: true });
  }

  #installed(command: string): string {
    return join(this.folder, "node_modules/.bin", command);
  }
}
