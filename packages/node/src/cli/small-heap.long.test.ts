/** Requests that move more data than fits into a member's heap. Such a request would end the member again at each start. */

import { Etcd3 } from "etcd3";
import { afterAll, expect, onTestFinished, test } from "vitest";
import { served, words } from "./testing/member.ts";
import { Workplace } from "./testing/workplace.ts";

const workplace = new Workplace();
afterAll(() => workplace.remove());

const GROUPS = 75;
const KEYS_IN_GROUP = 40;
const value = Buffer.alloc(100_000, "v");
const groups = Array.from({ length: GROUPS }, (_, group) => `${100 + group}`);
const LEASE = 7;

/** A client of a member with a heap of 128 MiB and 300 MB of data, all on one lease. */
async function filled(name: string): Promise<Etcd3> {
  const line = await words(name, "--unsafe-no-fsync");
  const member = workplace.start(line, { NODE_OPTIONS: "--max-old-space-size=128" });
  const client = new Etcd3({ hosts: (await served(member)).clients[0] ?? "" });
  onTestFinished(async () => {
    client.close();
    member.child.kill("SIGKILL");
    await member.ended;
  });
  await client.leaseClient.leaseGrant({ ID: LEASE, TTL: 3_600 });
  for (const group of groups) {
    for (let key = 0; key < KEYS_IN_GROUP; key++) {
      await client.kv.put({ key: Buffer.from(`${group}/${key}`), value, lease: LEASE });
    }
  }
  return client;
}

/** A request may time out while the member works on it, and a new one may too. */
async function expectEmpty(client: Etcd3): Promise<void> {
  await expect.poll(() => client.getAll().count(), { timeout: 60_000 }).toBe(0);
}

test("a lease with more data than the heap ends", async () => {
  const client = await filled("lease");
  await Promise.allSettled([client.leaseClient.leaseRevoke({ ID: LEASE })]);
  await expectEmpty(client);
});

test("many deletions at once move more data than the heap", async () => {
  const client = await filled("deletions");
  await Promise.allSettled(groups.map((group) => client.delete().prefix(`${group}/`).exec()));
  await expectEmpty(client);
});
