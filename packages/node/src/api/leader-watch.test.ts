import { setImmediate } from "node:timers/promises";
import { expect, onTestFinished, test, vi } from "vitest";
import { fail, REQUEST_ERRORS } from "./errors.ts";
import { ENDINGS_MAX, LeaderWatch } from "./leader-watch.ts";
import { TestBackend } from "./testing/backend.ts";
import { CODE } from "./status.ts";
import type { Status } from "./status.ts";
import type { StreamHandler } from "./transport/transport.ts";

const ignore = (): void => undefined;
const accept = (): StreamHandler => ({ message: ignore, end: ignore, drained: ignore, closed: ignore });
const refuse = (): StreamHandler => fail(REQUEST_ERRORS.learner);

test("open streams are kept until the leader is lost, but not one that is refused when it opens", async () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const backend = new TestBackend();
  const watch = new LeaderWatch(backend, 100);
  const ended: string[] = [];
  const begin = (name: string, open: () => StreamHandler): void => {
    const [, method] = watch.guard(["/path", { kind: "stream", open }]);
    if (method.kind !== "stream") throw new Error("A guard keeps the kind of its method.");
    const stream = { send: () => true, queuedBytes: () => 0, finish: () => void ended.push(name) };
    method.open(stream, { metadata: () => "true" });
  };
  // The first stream is held until the member has caught up.
  begin("held", accept);
  await vi.runAllTimersAsync();
  expect(() => begin("refused", refuse)).toThrow(REQUEST_ERRORS.learner.message);
  begin("accepted", accept);
  backend.lead(null);
  vi.runAllTimers();
  expect(ended).toEqual(["held", "accepted"]);
});

test(`a stream ends with "no leader" only if its member has had one, since clients then give up`, () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const backend = new TestBackend();
  backend.lead(null);
  const [, method] = new LeaderWatch(backend, 100).guard(["/path", { kind: "stream", open: accept }]);
  if (method.kind !== "stream") throw new Error("A guard keeps the kind of its method.");
  const ended: unknown[] = [];
  const openAndWait = (): void => {
    const stream = { send: () => true, queuedBytes: () => 0, finish: (status: unknown) => void ended.push(status) };
    method.open(stream, { metadata: () => "true" });
    vi.advanceTimersByTime(300);
  };
  openAndWait();
  backend.lead(backend.memberId);
  backend.lead(null);
  openAndWait();
  expect(ended).toEqual([
    { code: CODE.unavailable, message: "quorate: this member is still waiting for its first leader" },
    { code: CODE.unavailable, message: "etcdserver: no leader" },
  ]);
});

test("many streams end over several turns, each once, and none that was held is opened", async () => {
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] });
  onTestFinished(() => void vi.useRealTimers());
  const backend = new TestBackend();
  backend.lead(null);
  const open = vi.fn(accept);
  const [, method] = new LeaderWatch(backend, 100).guard(["/path", { kind: "stream", open }]);
  if (method.kind !== "stream") throw new Error("A guard keeps the kind of its method.");
  let ended = 0;
  for (let count = 0; count < 3 * ENDINGS_MAX; count++) {
    const finish = (status: Status): void => {
      ended++;
      handler.closed(status);
    };
    const handler = method.open({ send: () => true, queuedBytes: () => 0, finish }, { metadata: () => "true" });
  }
  vi.advanceTimersByTime(300);
  expect(ended).toBe(ENDINGS_MAX);
  for (let turns = 0; turns < 4; turns++) await setImmediate();
  expect([ended, open.mock.calls.length]).toEqual([3 * ENDINGS_MAX, 0]);
});
