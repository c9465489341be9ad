import { expect, test, vi } from "vitest";
import { EtcdClient, includes } from "../../client.ts";
import type { Seen } from "../../client.ts";
import { Random } from "../../random.ts";
import { Steps } from "./steps.ts";
import { Writer } from "./writer.ts";

const SEED = 7;

/** A client of a simple store. Of its calls, a quarter don't arrive, and a quarter lose their answers. */
function unreliableStore() {
  const random = new Random(SEED);
  const keys = new Map<string, { value: string; lease: string }>();
  const leases = new Set<string>();
  const events: Seen[] = [];
  let revision = 0;
  const remove = (isGone: (key: string) => boolean) => {
    for (const key of [...keys.keys()].filter(isGone).sort()) {
      keys.delete(key);
      events.push({ revision, key, value: null });
    }
  };
  const call = async <T>(act: () => T) => {
    const luck = random.integer(1, 4);
    if (luck === 1) throw new Error("not sent");
    const result = act();
    if (luck === 2) throw new Error("no answer");
    return result;
  };
  const client = new EtcdClient("127.0.0.1:1", 1);
  vi.spyOn(client, "grant").mockImplementation(() =>
    call(() => {
      const id = `${random.integer(1, 1_000_000)}`;
      leases.add(id);
      return id;
    }),
  );
  vi.spyOn(client, "revoke").mockImplementation((id) =>
    call(() => {
      if (!leases.delete(id)) throw new Error("etcdserver: requested lease not found");
      revision += 1;
      remove((key) => keys.get(key)?.lease === id);
    }),
  );
  vi.spyOn(client, "transact").mockImplementation((conditions, requests) =>
    call(() => {
      const succeeded = conditions.every(({ key, value }) => (keys.get(key)?.value ?? null) === value);
      if (succeeded) revision += 1;
      for (const request of succeeded ? requests : []) {
        if (request.type === "delete") remove((key) => includes(request.keys, key));
        if (request.type !== "put") continue;
        keys.set(request.key, { value: request.value, lease: request.lease ?? "0" });
        events.push({ revision, key: request.key, value: request.value });
      }
      return { succeeded, revision, found: [] };
    }),
  );
  return { client, events };
}

test(`the writer knows each change and its revision, although calls and answers are lost (seed ${SEED})`, async () => {
  const { client, events } = unreliableStore();
  const writer = new Writer(new Steps(new Random(SEED)));
  for (const round of [1, 2]) {
    writer.beginRound(`load/${round}/`);
    for (let calls = 0; calls < 150 || writer.isPending; calls++) await writer.write(client).catch(() => undefined);
    const all = events.splice(0);
    const watched = all.filter(({ key }) => key.startsWith("load/"));
    const others = all.filter(({ key }) => !key.startsWith("load/"));
    expect(writer.changesBy(watched)).toEqual(others);
    expect(writer.changesBy(watched.slice(1))).toBeNull();
    // A lease has ended, and a folder was deleted.
    const deletions = new Set(others.filter(({ value }) => value === null).map(({ revision }) => revision));
    const leaseEnds = watched.filter(({ value }) => value === null).length;
    expect(leaseEnds).toBeGreaterThan(0);
    expect(deletions.size).toBeGreaterThan(leaseEnds);
  }
  client.close();
});
