import { afterEach, expect, test, vi } from "vitest";
import { compactedOf, range } from "../store/index.ts";
import { get, put } from "../store/testing/requests.ts";
import { HeldRevision } from "./held-revision.ts";
import { TestBackend } from "./testing/backend.ts";

afterEach(() => void vi.useRealTimers());

test("an answer that takes long does not keep replaced data, but its revision", () => {
  vi.useFakeTimers({ toFake: ["performance"] });
  const backend = new TestBackend();
  backend.apply([put("a", "old")]);
  const before = backend.store();
  const { revision } = before;
  const held = new HeldRevision(backend, before, revision);
  backend.apply([put("a", "new")]);
  vi.advanceTimersByTime(1_000);
  expect(held.storeNow()).toBe(before);
  expect(backend.listeners).toBe(0);
  vi.advanceTimersByTime(10_000);
  expect(held.storeNow()).toBe(backend.store());
  held.close();
  expect(backend.listeners).toBe(0);
  backend.apply([put("a", "newer"), { type: "compact", revision: revision + 1 }]);
  expect(compactedOf(held.storeNow())).toBeLessThanOrEqual(revision);
  expect(range(held.storeNow(), get("a", "", { revision }))).toMatchObject({ value: { kvs: [{ value: "old" }] } });
  held.close();
});
