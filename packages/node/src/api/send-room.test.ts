import { setImmediate } from "node:timers/promises";
import { expect, onTestFinished, test } from "vitest";
import { put } from "../store/testing/requests.ts";
import { Lines } from "./contenders/lines.ts";
import { ApiMember } from "./member.ts";
import { electionMethods } from "./services/election.ts";
import { healthMethods } from "./services/health.ts";
import { TestBackend } from "./testing/backend.ts";
import { TEST_LIMITS } from "./testing/serve.ts";
import { WatchHub } from "./watch/hub.ts";

test.each([
  ["/grpc.health.v1.Health/Watch", "drained"],
  ["/grpc.health.v1.Health/Watch", "closed"],
  ["/v3electionpb.Election/Observe", "drained"],
  ["/v3electionpb.Election/Observe", "closed"],
] as const)("%s takes no further request from a client that does not read, until it is %s", async (path, event) => {
  const backend = new TestBackend();
  backend.apply([put("/1", "leader")]);
  const member = new ApiMember(backend, TEST_LIMITS, () => undefined);
  const hub = new WatchHub(member);
  onTestFinished(() => hub.close());
  const methods = [...healthMethods(member, new Set()), ...electionMethods(member, new Lines(member, hub))];
  const method = new Map(methods).get(path);
  if (method?.kind !== "stream") throw new Error(`${path} is a stream.`);
  let [sent, isTaken] = [0, false];
  const send = (): boolean => ++sent > 1;
  const stream = method.open({ send, queuedBytes: () => 0, finish: () => undefined }, { metadata: () => undefined });
  void Promise.resolve(stream.message(new Uint8Array())).then(() => (isTaken = true));
  await expect.poll(() => sent).toBe(1);
  await setImmediate();
  expect(isTaken).toBe(false);
  stream[event]();
  await expect.poll(() => isTaken).toBe(true);
});
