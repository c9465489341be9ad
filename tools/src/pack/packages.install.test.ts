/** Tests the commands, imports and types of installed packages. It installs them, so it needs npm's registry. */

import { once } from "node:events";
import { existsSync, readFileSync } from "node:fs";
import { basename, dirname, resolve } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { freePorts } from "@quorate/node";
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { Clone, Project } from "./installed.ts";

const NAMES = ["@quorate/core", "@quorate/checker", "@quorate/node", "@quorate/specs"] as const;

const readme = readFileSync(new URL("../../../README.md", import.meta.url), "utf8");
const [, spec = ""] = /^```ts\n([\s\S]*?)^```$/m.exec(readme) ?? [];

/** All imports except the one that also needs fast-check. */
const IMPORTS = "core core/paxos core/raft core/trace checker checker/naive checker/trace node node/trace".split(" ");
const consumer = [
  ...IMPORTS.map((path, at) => `import * as part${at} from "@quorate/${path}";`),
  `import { didYouMean } from "@quorate/core/words";`,
  `console.log([${IMPORTS.map((_, at) => `part${at}`).join(", ")}].every((part) => Object.keys(part).length > 0), didYouMean("a", []));`,
].join("\n");

/** Runs the conformance suite on a protocol whose steps throw, and prints how each check fails. */
const suite = (type: string): string => `
  import { nodeId } from "@quorate/core";
  import { conformance, type Subject } from "@quorate/core/conformance";
  import * as fc from "fast-check";
  const subject: Subject<any> = {
    protocol: {
      name: "broken",
      initial: () => null,
      start: (_, durable) => ({ state: { durable, volatile: null }, effects: [] }),
      step: () => { throw new Error("Broken"); },
    },
    clusters: fc.constant([{ id: nodeId("a"), config: null }]),
    requests: () => fc.constant({ type: "go" }),
    messages: () => fc.constant({ type: "ping" }),
  };
  for (const { name, check } of conformance(subject)) {
    const tell = (how: string, error: unknown) => console.log(how, name + ":", String(error).replaceAll("\\n", " "));
    try {
      const result: ${type} = check({ seed: 1, numRuns: name === "reach" ? 3 : 100 });
      await Promise.resolve(result).catch((error) => tell("rejected", error));
    } catch (error) {
      tell("threw", error);
    }
  }`;

/** The files that a page refers to. */
const linksOf = (text: string): readonly string[] =>
  [...text.matchAll(/\]\(([^)\s#]+)[^)\s]*\)/g)].map(([, path = ""]) => path).filter((path) => !/^[a-z]+:/.test(path));

let clone: Clone;
let tarballs: readonly string[] = [];
beforeAll(() => {
  clone = new Clone();
  tarballs = clone.pack(NAMES);
});
afterAll(() => clone.remove());

test("packing does not change the clone", () => {
  expect(clone.changes()).toBe("");
});

test("publint and attw find no fault in the tarballs", () => {
  const project = new Project("publint@0.3", "@arethetypeswrong/cli@0.18");
  for (const tarball of tarballs) {
    const lint = project.run("publint", tarball, "--strict");
    expect(lint, lint.stdout).toMatchObject({ status: 0 });
    // Specs are files for the command and are not imported.
    if (basename(tarball).startsWith("quorate-specs")) continue;
    const types = project.run("attw", tarball, "--profile", "esm-only");
    expect(types, types.stdout).toMatchObject({ status: 0 });
  }
  project.remove();
});

test.each([
  ["4", "void", "threw"],
  ["5", "Promise<void>", "rejected"],
])("with fast-check %s, a conformance check returns %s and finds faults", (version, type, failure) => {
  const core = tarballs.filter((tarball) => basename(tarball).startsWith("quorate-core"));
  const project = new Project(...core, `fast-check@${version}`, "typescript@7");
  onTestFinished(() => project.remove());
  project.write("suite.mts", suite(type));
  expect(project.run("tsc", "--strict", "--noEmit", "--skipLibCheck", "suite.mts").stdout).toBe("");
  const { stdout } = project.run("node", "suite.mts");
  expect(stdout).toMatch(new RegExp(`^${failure} totality: .*seed.*Got .*: totality: it throws Error: Broken`, "m"));
  expect(stdout).toContain(`${failure} reach: Error: 3 runs never show: message ping, output`);
});

describe.each<readonly [string, () => readonly string[]]>([
  ["tarballs", () => tarballs],
  ["the repository's address", () => [clone.address]],
])("installed from %s", (origin, dependencies) => {
  let project: Project;
  beforeAll(() => {
    project = new Project(...dependencies(), "typescript@7");
    project.write("my-spec.ts", spec);
  });
  afterAll(() => project.remove());

  test("the README's spec has its counterexample, which replays by the command that is printed", () => {
    const { status, stdout } = project.run("npx", "--no", "quorate-check", "run", "./my-spec.ts");
    expect(stdout).toContain("Property electionSafety does not hold in state 13.");
    expect(status).toBe(12);
    expect(stdout).toContain("open traces/my-spec-custom-electionSafety.html in a browser");
    const [, replay = ""] = /run it again with: (.*)/.exec(stdout) ?? [];
    expect(project.run("sh", "-c", replay).stdout).toContain("still breaks at the end of this trace");
    expect(project.run("check", "run", "./my-spec.ts").status).toBe(12);
  });

  // A clone keeps its links, also those to tests.
  test.runIf(origin === "tarballs")("every link of the manual leads to a file", () => {
    const links = project
      .pages()
      .flatMap((page) => linksOf(readFileSync(page, "utf8")).map((link) => ({ page, link })));
    expect(links.some(({ link }) => link === "docs/operations.md")).toBe(true);
    expect(links.filter(({ page, link }) => !existsSync(resolve(dirname(page), link)))).toEqual([]);
  });

  test("a spec in CommonJS runs", () => {
    project.write(
      "plain.js",
      `const { model, spec, value } = require("@quorate/checker");
       const actions = (action) => ({ add: action({}, (s) => (s.n < 2 ? { n: s.n + 1 } : undefined)) });
       module.exports = spec({ about: "a", build: () => model({ n: value(0) }, { actions, deadlock: "allowed" }) });`,
    );
    const { status, stdout, stderr } = project.run("quorate-check", "run", "./plain.js");
    expect([status, stderr]).toEqual([0, ""]);
    expect(stdout).toContain("3 distinct states found");
  });

  test("a spec gets the command's joined modules, in threads too, and an error shows only its own lines", () => {
    const printing = `console.error("checker:", import.meta.resolve("@quorate/checker"));\n${spec}`;
    project.write("throwing.mts", printing.replace("s.nodes.some(leads)", `JSON.parse(\`{\${s.nodes.length}\`)`));
    const { status, stdout, stderr } = project.run("quorate-check", "run", "./throwing.mts", "--workers", "2");
    expect(stderr.match(/^checker: .*\/dist\/command\/index\.js$/gm)).toHaveLength(3);
    expect(stdout).toMatch(/ at .*throwing\.mts:\d+/);
    expect(stdout).not.toContain("dist/");
    expect(status).toBe(75);
  });

  test("our own specs run, and their mutants are made of the installed sources", () => {
    expect(project.run("quorate-check", "run", "raft/election:race")).toMatchObject({ status: 0 });
    const { status, stdout } = project.run("quorate-check", "mutants", "raft/election", "--only", "2");
    expect(stdout).toContain("1 of 1 mutants caught");
    expect(status).toBe(0);
  });

  test("plain Node imports everything, and tsc has no error by default", () => {
    project.write("consumer.mjs", consumer);
    expect(project.run("node", "consumer.mjs")).toMatchObject({ status: 0, stdout: "true \n", stderr: "" });
    project.write("consumer.ts", consumer.replaceAll(/^console\.log/gm, "export const all: unknown[] = []; all.push"));
    const { stdout } = project.run("tsc", "--strict", "--noEmit", "consumer.ts", "my-spec.ts");
    expect(stdout).toBe("");
  });

  test("a misspelt field of a spec is an error of its types", () => {
    project.write(
      "misspelt.ts",
      spec.replace("sometimes:", "sometime:").replace("volatile.votes.length", "volatile.vots.length"),
    );
    const { stdout } = project.run("tsc", "--strict", "--noEmit", "misspelt.ts");
    expect(stdout).toContain("Did you mean to write 'sometimes'?");
    expect(stdout).toContain("Did you mean 'votes'?");
  });

  test("the explorer serves its page, with all that it needs", async () => {
    const [port = 0] = await freePorts(1);
    const command = project.start("quorate-check", "explore", "./my-spec.ts", "--no-open", "--port", `${port}`);
    const ended = once(command, "exit");
    const read = async (path: string): Promise<string> => {
      const response = await fetch(`http://localhost:${port}${path}`).catch(() => null);
      if (response === null && command.exitCode === null) return await sleep(200).then(() => read(path));
      return (await response?.text()) ?? "";
    };
    expect(await read("/explore.js")).toContain("What can happen next");
    expect(await read("/style.css")).toContain(".diagram");
    const headers = { "content-type": "application/json" };
    const request = { method: "POST", headers, body: `{"steps":[],"at":null}` };
    const place = await fetch(`http://localhost:${port}/api/place`, request);
    expect(await place.text()).toContain('"name":"request stand","place":"operator -> ada"');
    command.kill("SIGINT");
    expect(await ended).toEqual([0, null]);
  });

  test("a member serves, and says how it is", async () => {
    const [client = 0, peer = 0] = await freePorts(2);
    const [endpoint, peers] = [`http://127.0.0.1:${client}`, `http://127.0.0.1:${peer}`];
    const flags = { "listen-client-urls": endpoint, "listen-peer-urls": peers, "initial-cluster": `a=${peers}` };
    const words = Object.entries({ name: "a", ...flags }).flatMap(([flag, value]) => [`--${flag}`, value]);
    const member = project.start("quorate", "serve", ...words);
    const ended = once(member, "exit");
    const status = (): string => project.run("quorate", "status", "--json", "--endpoints", endpoint).stdout;
    let said = status();
    while (!said.includes(`"isLeader": true`) && member.exitCode === null) {
      await sleep(200);
      said = status();
    }
    member.kill("SIGTERM");
    await ended;
    expect(JSON.parse(said)).toMatchObject([{ name: "a", isReachable: true, isLeader: true }]);
  });
});
