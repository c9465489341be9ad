import { afterAll, describe, expect, onTestFinished, test } from "vitest";
import { serve } from "../api/testing/serve.ts";
import { version } from "../version.ts";
import { EXIT } from "../exit.ts";
import { Workplace } from "./testing/workplace.ts";

const workplace = new Workplace();
afterAll(() => workplace.remove());

describe.concurrent("help", () => {
  test("of serve has every flag by its group, and examples", async () => {
    const { stdout, code } = await workplace.quorate("serve", "--help");
    expect(code).toBe(EXIT.ok);
    for (const text of [
      "Member:\n  --name <name>",
      "Clustering:",
      "Security:",
      "Unsafe:",
      "QUORATE_DATA_DIR",
      "--config-file",
    ]) {
      expect(stdout).toContain(text);
    }
  });

  test("of no command at all is wrong usage", async () => {
    const { stdout, stderr, code } = await workplace.quorate();
    expect(code).toBe(EXIT.usage);
    expect(stdout).toBe("");
    expect(stderr).toContain("Examples:");
  });

  test("the version is the package's", async () => {
    const { stdout, code } = await workplace.quorate("--version");
    expect([stdout, code]).toEqual([`${version}\n`, EXIT.ok]);
  });
});

describe.concurrent("wrong usage", () => {
  test.each<readonly [string, readonly string[], string]>([
    ["an unknown command", ["srve"], "quorate: There is no command srve. Did you mean serve?"],
    ["an unknown command of member", ["member", "ad"], "unknown command 'ad'"],
    ["an unknown flag", ["serve", "--nmae", "a"], "quorate: There is no flag --nmae. Did you mean --name?"],
    ["a flag of etcd's", ["serve", "--wal-dir=x"], "quorate: --wal-dir is a flag of etcd without a counterpart here"],
    ["a word without a flag", ["serve", "a"], `quorate: "a" belongs to no flag.`],
    ["a flag without its value", ["serve", "--name"], "option '--name <name>' argument missing"],
    ["endpoints that are none", ["status", "--endpoints", "here"], `--endpoints is "here": it has to be host:port`],
    ["half a certificate", ["status", "--cert", "c"], "--cert and --key belong together"],
    ["a timeout without a unit", ["status", "--dial-timeout", "3"], "It must be a time such as 500ms, 5s or 1m."],
    ["no size", ["cluster", "--size", "0"], "It must be a number from 1 to 9."],
    ["no port", ["cluster", "--base-port", "70000"], "It must be a port from 1 to 65445."],
    [
      "peer URLs that are none",
      ["member", "add", "d", "--peer-urls", "here"],
      `--peer-urls is "here": it has to be a URL`,
    ],
    ["nobody named", ["move-leader"], "missing required argument 'id or name'"],
  ])("%s", async (_, words, message) => {
    const { stdout, stderr, code } = await workplace.quorate(...words);
    expect(stderr).toContain(message);
    expect(stderr).toMatch(/^quorate: /);
    expect(stderr).not.toContain("    at ");
    expect(stdout).toBe("");
    expect(code).toBe(EXIT.usage);
  });
});

test("a command that talks to the cluster names all wrong flags at once", async () => {
  const words = ["status", "--endpoints", "here", "--cert", "c", "--dial-timeout", "3", "--jsn"];
  const { stderr, code } = await workplace.quorate(...words);
  expect(stderr).toBe(`quorate: there are 4 problems:
  - There is no flag --jsn. Did you mean --json?
  - --endpoints is "here": it has to be host:port, separated by commas, such as 127.0.0.1:2379.
  - --cert and --key belong together: give both, or none.
  - --dial-timeout is "3". It must be a time such as 500ms, 5s or 1m.
`);
  expect(code).toBe(EXIT.usage);
});

describe.concurrent("wrong configuration", () => {
  test("all problems at once, from every source", async () => {
    const file = workplace.write("a.yaml", "heartbeat-interval: soon\n");
    const words = ["serve", "--max-txn-ops", "0", "--config-file", file];
    const { stderr, code } = await workplace.start(words, { QUORATE_PRE_VOTE: "yes" }).ended;
    expect(stderr).toBe(`quorate: there are 3 problems:
  - heartbeat-interval in ${file} is "soon": it has to be a whole number of milliseconds from 1 to 10000.
  - --max-txn-ops is "0": it has to be a whole number of operations from 1 to 1000000.
  - QUORATE_PRE_VOTE is "yes": it has to be true or false.
`);
    expect(code).toBe(EXIT.configuration);
  });

  test("a flag that only a running member has is not suggested for a restore", async () => {
    const { stderr, code } = await workplace.quorate("snapshot", "restore", "file", "--initial-cluster-state", "new");
    expect(stderr).toBe("quorate: --initial-cluster-state is a flag of quorate serve, not of this command.\n");
    expect(code).toBe(EXIT.configuration);
  });

  test.each<readonly [string, readonly string[], string]>([
    ["an unknown protocol", ["--protocol", "rfat"], `--protocol is "rfat": it has to be one of raft`],
    ["a file that is not there", ["--config-file", "no.yaml"], "--config-file no.yaml can't be read: ENOENT"],
    [
      "a log that can't be written",
      ["--log-outputs", "/nowhere/a.log"],
      "--log-outputs is /nowhere/a.log, which can't be",
    ],
    [
      "a certificate that is not there",
      ["--cert-file", "no.crt", "--key-file", "no.key", "--listen-client-urls", "https://127.0.0.1:1"],
      "The certificate no.crt can't be read: ENOENT",
    ],
  ])("%s", async (_, words, message) => {
    const { stderr, code } = await workplace.quorate("serve", ...words);
    expect(stderr).toContain(message);
    expect(stderr).not.toContain("    at ");
    expect(code).toBe(EXIT.configuration);
  });
});

test("a command waits for its connection also if the timeout is too long for Node's timers", async () => {
  const served = await serve();
  onTestFinished(() => served.close());
  const { code } = await workplace.quorate("member", "list", "--endpoints", served.address, "--dial-timeout", "597h");
  expect(code).toBe(0);
});
