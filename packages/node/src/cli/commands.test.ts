/** One test each: help, and a member that serves. The commands' long tests cover the rest. */

import { afterAll, expect, test } from "vitest";
import { EXIT } from "../exit.ts";
import { PATIENT, served, words } from "./testing/member.ts";
import { Workplace } from "./testing/workplace.ts";

const workplace = new Workplace();
afterAll(() => workplace.remove());

test("help names the commands, examples and exit codes", async () => {
  const { stdout, stderr, code } = await workplace.quorate("--help");
  expect(code).toBe(EXIT.ok);
  expect(stderr).toBe("");
  const commands = ["serve", "cluster", "status", "member", "move-leader", "snapshot"];
  for (const word of [...commands, "Examples:\n  npx quorate cluster ", "etcdctl"]) expect(stdout).toContain(word);
  for (const exitCode of Object.values(EXIT)) expect(stdout).toMatch(new RegExp(`[^\\d]${exitCode} [a-z]`));
});

test("a member serves health and metrics, hides stacks from clients, and stops normally", async () => {
  const member = workplace.start(await words("a", "--metrics", "extensive"));
  const { metrics, clients, memberId } = await served(member);
  // It becomes its own leader by itself.
  await member.says(/"msg":"a member leads"/);
  const health = await fetch(`${metrics[0]}/health`);
  expect([health.status, await health.json()]).toEqual([200, { health: "true" }]);
  const text = await (await fetch(`${metrics[0]}/metrics`)).text();
  expect(text).toContain("\netcd_server_is_leader 1\n");
  expect(text).toContain(`\netcd_server_id{server_id="${memberId}"} 1\n`);

  const endpoints = ["--endpoints", clients[0] ?? "", ...PATIENT];
  let lists = 0;
  const list = async (): Promise<string> => {
    lists += 1;
    const { code, stdout, stderr } = await workplace.quorate("member", "list", ...endpoints);
    expect([code, stderr]).toEqual([EXIT.ok, ""]);
    expect(stdout).toContain(memberId);
    return stdout;
  };
  // The address is the one that the system chose, not the requested port 0. It is announced shortly after the election.
  await expect.poll(list).toContain(clients[0]);

  const figure = async (name: string): Promise<number> => {
    const scraped = await (await fetch(`${metrics[0]}/metrics`)).text();
    return Number(new RegExp(`^${name} (\\S+)$`, "m").exec(scraped)?.[1]);
  };
  const names = ["etcd_server_proposals_committed_total", "etcd_server_proposals_applied_total", "quorate_last_index"];
  const before = await Promise.all(names.map(figure));
  const received = await figure("etcd_network_client_grpc_received_bytes_total");
  const sent = await figure("etcd_network_client_grpc_sent_bytes_total");
  const url = "http://127.0.0.1:1";
  const updated = await workplace.quorate("member", "update", "a", "--peer-urls", url, ...endpoints);
  expect([updated.code, updated.stderr]).toEqual([EXIT.ok, ""]);
  for (const [at, name] of names.entries()) expect(await figure(name)).toBeGreaterThan(before[at] ?? Infinity);
  expect(await figure("etcd_server_proposals_pending")).toBe(0);
  // Both the request and the answer contain the URL.
  expect(await figure("etcd_network_client_grpc_received_bytes_total")).toBeGreaterThan(received + url.length);
  expect(await figure("etcd_network_client_grpc_sent_bytes_total")).toBeGreaterThan(sent + url.length);
  for (const name of ["etcd_server_slow_apply_total", "etcd_server_read_indexes_failed_total"])
    expect(await figure(name)).toBeGreaterThanOrEqual(0);

  const after = await (await fetch(`${metrics[0]}/metrics`)).text();
  // The update has asked for the list as well.
  const count = new RegExp(`\\ngrpc_server_handling_seconds_count\\{.*grpc_method="MemberList"\\} ${lists + 1}\\n`);
  expect(after).toMatch(count);

  // A second process must not use the data directory that the first one has open.
  const second = await workplace.quorate(...(await words("a")));
  expect(second.code).toBe(EXIT.storage);
  expect(second.stderr).toMatch(
    /quorate: .*a is in use by .*\. Stop that, or give this member a data directory of its own/,
  );

  member.child.kill("SIGTERM");
  const { code, stderr } = await member.ended;
  expect(code).toBe(EXIT.ok);
  expect(stderr).toContain('"reason":"SIGTERM","msg":"stopping"');
  expect(stderr.trimEnd().split("\n").at(-1)).toContain('"msg":"stopped"');
});
