// Runs all tests with the newest long-term-support version of Node: `npm run test:node-lts`, with arguments for vitest after `--`.
// It is conda-forge's build if micromamba is installed. Otherwise it comes from a package on npm, which is not by Node's makers.
import { spawnSync } from "node:child_process";
import { fileURLToPath } from "node:url";

const LTS_LINE = 26;
const vitest = fileURLToPath(new URL("../node_modules/vitest/vitest.mjs", import.meta.url));

const launcher = spawnSync("micromamba", ["--version"]).status === 0 ? fromCondaForge() : fromNpm();
run([...launcher, "node", "--version"]);
run([...launcher, "node", vitest, "run", ...process.argv.slice(2)]);

/** Installs Node. Returns the words before a command that is to find it. */
function fromCondaForge() {
  const folder = fileURLToPath(new URL(`../node_modules/.cache/node-${LTS_LINE}`, import.meta.url));
  const channel = ["--override-channels", "--channel", "conda-forge"];
  run(["micromamba", "create", "--yes", "--quiet", "--prefix", folder, ...channel, `nodejs=${LTS_LINE}`]);
  return ["micromamba", "run", "--prefix", folder];
}

function fromNpm() {
  const platform = process.platform === "win32" ? "win" : process.platform;
  return ["npm", "exec", "--yes", `--package=node-${platform}-${process.arch}@${LTS_LINE}`, "--"];
}

function run([command, ...words]) {
  // On Windows npm is a command file, which only a shell can start.
  const { status, error } = spawnSync(command, words, { stdio: "inherit", shell: process.platform === "win32" });
  if (error !== undefined) throw error;
  if (status !== 0) process.exit(status ?? 1);
}
