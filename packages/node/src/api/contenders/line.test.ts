import * as fc from "fast-check";
import { setImmediate as turn } from "node:timers/promises";
import { expect, test, vi } from "vitest";
import { range } from "../../store/index.ts";
import { del, put, txn } from "../../store/testing/requests.ts";
import { ApiMember } from "../member.ts";
import { TestBackend } from "../testing/backend.ts";
import { TEST_LIMITS } from "../testing/serve.ts";
import { useSlowClock } from "../testing/slow-clock.ts";
import { WatchHub } from "../watch/hub.ts";
import { BY_AGE } from "./line.ts";
import { Lines } from "./lines.ts";

function opened() {
  const backend = new TestBackend();
  const member = new ApiMember(backend, TEST_LIMITS, () => undefined);
  const hub = new WatchHub(member);
  const lines = new Lines(member, hub);
  let close = (): void => undefined;
  const line = lines.of("job", { onClosed: (listener) => (close = listener) });
  /** Adds a key and a call that waits with it. */
  const join = (key: string) => {
    backend.apply([put(key, "")]);
    const createRevision = backend.store().revision;
    const call = {
      createRevision,
      isFirst: line.isFirst(createRevision),
      error: null as unknown,
      leave: (): void => undefined,
    };
    const onFailure = (error: unknown) => (call.error = error);
    if (!call.isFirst) call.leave = line.wait({ createRevision, onFirst: () => (call.isFirst = true), onFailure });
    return call;
  };
  const oldest = () => {
    const answer = range(backend.store(), { ...BY_AGE, ...line.keys, limit: 1 });
    return answer.ok ? (answer.value.kvs[0] ?? null) : null;
  };
  return { backend, hub, lines, line, join, oldest, close: () => close() };
}

/** So long that a search keeps only a few. Their order is not that of their numbers. */
const keyOf = (number: number, bytes = 8_000): string => `job/${(number * 7_919) % 10_007}-`.padEnd(bytes, "k");

test("a call is told when no key is older than its own, and not before", async () => {
  useSlowClock();
  const step = fc.record({
    kind: fc.constantFrom(
      "join",
      "join",
      "others",
      "write",
      "delete",
      "release",
      "release",
      "leave",
      "compact",
      "turn",
      "rest",
    ),
    number: fc.nat(60),
  });
  const steps = fc.array(step, { minLength: 30, maxLength: 80 });
  await fc.assert(
    fc.property(fc.constantFrom(0, 50), steps, async (before, all) => {
      const { backend, hub, line, join, oldest } = opened();
      let made = 0;
      for (; made < before; made++) backend.apply([put(keyOf(made), "")]);
      const calls: ReturnType<typeof join>[] = [];
      const isDue = ({ createRevision }: (typeof calls)[number]) =>
        createRevision <= (oldest()?.createRevision ?? Infinity);
      const rest = async () => {
        // If a call is never told, the test's timeout ends this.
        while (calls.some((call) => isDue(call) && !call.isFirst)) await turn();
      };
      for (const { kind, number } of all) {
        if (kind === "join") calls.push(join(keyOf(made++)));
        else if (kind === "others") backend.apply([txn([put(keyOf(made++), ""), put(keyOf(made++), "")])]);
        else if (kind === "write") backend.apply([put(keyOf(number), "again")]);
        else if (kind === "delete") backend.apply([del(keyOf(number))]);
        else if (kind === "release")
          for (let n = 0; n <= number % 12; n++) backend.apply([del(oldest()?.key ?? "none")]);
        else if (kind === "leave") calls.splice(number % 4, 1)[0]?.leave();
        else if (kind === "compact") backend.apply([{ type: "compact", revision: backend.store().revision }]);
        else await (kind === "turn" ? turn() : rest());
        expect(calls.filter((call) => call.error !== null || (call.isFirst && !isDue(call)))).toEqual([]);
        if (number % 2 === 0) expect([oldest()?.modRevision, "unknown"]).toContain(revisionIn(line.first()));
      }
      await rest();
      for (const call of calls) call.leave();
      while (hub.figures.watchers > 0) await turn();
    }),
    { numRuns: 40 },
  );
});

const revisionIn = (first: { modRevision: number } | null | "unknown") =>
  first === "unknown" ? first : first?.modRevision;

test("a long line is read once for hundreds of calls, and has one watcher", async () => {
  const { backend, hub, line, join } = opened();
  const searches = vi.spyOn(line, "search");
  const calls = Array.from({ length: 2_000 }, (_, number) => join(keyOf(number, 0)));
  expect(hub.figures.watchers).toBe(1);
  for (const [number, call] of calls.entries()) {
    while (!call.isFirst) await turn();
    expect(calls[number + 1]?.isFirst ?? false).toBe(false);
    backend.apply([del(keyOf(number, 0))]);
  }
  expect(searches.mock.calls.length).toBeGreaterThan(0);
  expect(searches.mock.calls.length).toBeLessThan(10);
});

test("when all keys are deleted, the calls are told over several turns", async () => {
  const { backend, join } = opened();
  const calls = Array.from({ length: 1_000 }, (_, number) => join(keyOf(number, 0)));
  const told = () => calls.filter(({ isFirst }) => isFirst).length;
  backend.apply([del("job/", "job0")]);
  while (told() === 1) await turn();
  expect(told()).toBeLessThan(calls.length);
  while (told() < calls.length) await turn();
});

test("calls for one name share a line and its search, until the last one is closed", async () => {
  const { backend, lines, line, close } = opened();
  backend.apply([txn(Array.from({ length: 100 }, (_, number) => put(keyOf(number, 0), "")))]);
  let closeOther = (): void => undefined;
  expect(lines.of("job", { onClosed: (listener) => (closeOther = listener) })).toBe(line);
  expect(line.first()).toBe("unknown");
  const search = line.search();
  expect(line.search()).toBe(search);
  close();
  closeOther();
  await expect(search).rejects.toThrow("context canceled");
  expect(lines.of("job", { onClosed: () => undefined })).not.toBe(line);
});

test("calls that wait fail if the keys can't be read", async () => {
  const { backend, line, join } = opened();
  backend.apply([txn(Array.from({ length: 100 }, (_, number) => put(keyOf(number, 0), "")))]);
  const error = new Error("a damaged page");
  vi.spyOn(line, "search").mockRejectedValue(error);
  const call = join("job/new");
  await expect.poll(() => call.error).toBe(error);
});
