import { setImmediate } from "node:timers/promises";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { MemberError } from "../../server/backend.ts";
import type { LeaseLife } from "../../server/backend.ts";
import { ApiMember } from "../member.ts";
import { ApiClient } from "../testing/client.ts";
import { serve, TEST_LIMITS } from "../testing/serve.ts";
import type { Served } from "../testing/serve.ts";
import { keepAliveMethod } from "./keep-alive.ts";

let served: Served;
let client: ApiClient;

beforeEach(async () => {
  served = await serve();
  client = new ApiClient(served.address);
});

afterEach(async () => {
  client.close();
  await served.close();
});

test("the renewals of a stream are under way together, and are answered in order until one fails", async () => {
  const ends: ((life: Promise<LeaseLife>) => void)[] = [];
  vi.spyOn(served.backend, "keepLeaseAlive").mockImplementation(() => new Promise((resolve) => ends.push(resolve)));
  const stream = client.stream("Lease", "LeaseKeepAlive");
  for (const ID of [1, 2, 3, 4]) stream.send({ ID });
  stream.halfClose();
  await expect.poll(() => ends.length).toBe(4);
  for (const at of [3, 2, 1, 0]) {
    ends[at]?.(at === 2 ? Promise.reject(new MemberError("noLeader")) : Promise.resolve({ ttl: 9, grantedTtl: 9 }));
  }
  expect(await stream.take(2)).toMatchObject([{ ID: "1" }, { ID: "2" }]);
  expect([await stream.ended(), stream.responses.length]).toEqual(["UNAVAILABLE etcdserver: no leader", 2]);
});

test("the answer to a renewal that has waited for an earlier one promises only the time that is left", async () => {
  let endFirst: (life: null) => void = () => undefined;
  const life = (ttl: number): LeaseLife => ({ ttl, grantedTtl: ttl });
  const renew = vi.spyOn(served.backend, "keepLeaseAlive").mockResolvedValue(null);
  renew.mockReturnValueOnce(new Promise((resolve) => (endFirst = resolve)));
  renew.mockResolvedValueOnce(life(5_000)).mockResolvedValueOnce(life(2));
  const stream = client.stream("Lease", "LeaseKeepAlive");
  for (const ID of [1, 2, 3]) stream.send({ ID });
  await expect.poll(() => renew.mock.settledResults[2]?.type).toBe("fulfilled");
  const now = performance.now.bind(performance);
  const later = vi.spyOn(performance, "now").mockImplementation(() => now() + 1_000_000);
  endFirst(null);
  const answers = await stream.take(3).finally(() => later.mockRestore());
  expect(answers).toMatchObject([{ TTL: "0" }, { TTL: expect.stringMatching(/^(39\d\d|4000)$/) }, { TTL: "0" }]);
});

test("a stream has 10,000 renewals under way at most, and leaves another one 16", async () => {
  const begun = { "1": 0, "2": 0 };
  const life = { ttl: 9, grantedTtl: 9 };
  let release = (): void => undefined;
  const released = new Promise<LeaseLife>((resolve) => (release = () => resolve(life)));
  served.backend.keepLeaseAlive = (id) => {
    begun[id === "1" ? "1" : "2"] += 1;
    return released;
  };
  const [busy, other] = [client.stream("Lease", "LeaseKeepAlive"), client.stream("Lease", "LeaseKeepAlive")];
  for (let at = 0; at < 10_100; at++) busy.send({ ID: 1 });
  await expect.poll(() => begun["1"]).toBeGreaterThanOrEqual(10_000);
  for (let at = 0; at < 100; at++) other.send({ ID: 2 });
  await expect.poll(() => begun["2"]).toBeGreaterThanOrEqual(16);
  expect(begun).toEqual({ "1": 10_000, "2": 16 });
  release();
  await Promise.all([busy.take(10_100), other.take(100)]);
});

test.each(["drained", "closed"] as const)(
  "a stream whose client does not read takes no more until it is %s",
  async (event) => {
    const [, method] = keepAliveMethod(new ApiMember(served.backend, TEST_LIMITS, () => undefined));
    if (method.kind !== "stream") throw new Error("Renewals are a stream.");
    const stream = method.open(
      { send: () => false, queuedBytes: () => 0, finish: () => undefined },
      { metadata: () => undefined },
    );
    await stream.message(new Uint8Array());
    await setImmediate();
    const onTaken = vi.fn();
    void Promise.resolve(stream.message(new Uint8Array())).then(onTaken);
    await setImmediate();
    expect(onTaken).not.toHaveBeenCalled();
    stream[event]();
    await setImmediate();
    expect(onTaken).toHaveBeenCalled();
  },
);

test("with 20,000 renewals under way, each further stream has only one", async () => {
  served.backend.keepLeaseAlive = () => new Promise(() => undefined);
  const [, method] = keepAliveMethod(new ApiMember(served.backend, TEST_LIMITS, () => undefined));
  if (method.kind !== "stream") throw new Error("Renewals are a stream.");
  let begun = 0;
  const renewOften = async (): Promise<void> => {
    const server = { send: () => true, queuedBytes: () => 0, finish: () => undefined };
    const stream = method.open(server, { metadata: () => undefined });
    for (;;) {
      begun += 1;
      await stream.message(Uint8Array.of(8, 1));
    }
  };
  for (let stream = 0; stream < 2_000; stream++) void renewOften();
  await setImmediate();
  expect(begun).toBeLessThanOrEqual(22_000);
});
