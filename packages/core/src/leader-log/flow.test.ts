import { expect, test } from "vitest";
import { append, emptyLog } from "../log/index.ts";
import type { Log } from "../log/index.ts";
import { batch, flowLimits } from "./index.ts";

/** `log`, which calls `onRead` whenever one of its entries is read. */
function watched(log: Log<number>, onRead: () => void): Log<number> {
  if ("children" in log) {
    return { ...log, children: log.children.map((child) => watched({ ...child, before: 0 }, onRead)) };
  }
  const get = (entries: readonly number[], field: string | symbol): unknown => {
    if (field !== "length") onRead();
    return Reflect.get(entries, field);
  };
  return { ...log, entries: new Proxy(log.entries, { get }) };
}

const numbers = Array.from({ length: 5_000 }, (_, at) => at);
const log = append(emptyLog<number>(), numbers);

test("a message that is limited by its size does not read the rest of a long log", () => {
  let reads = 0;
  const limits = flowLimits({ entriesPerMessageMax: Number.MAX_SAFE_INTEGER, bytesPerMessageMax: 80 });
  const counting = watched(log, () => reads++);
  expect(batch(limits, counting, 1)).toEqual(numbers.slice(0, 10));
  expect(reads).toBeLessThan(100);
});

test.each([1, 2, 31, 32, 33, 64, 65, 1_000, 6_000])("the lower limit ends a message after %i entries", (count) => {
  const bySize = flowLimits({ entriesPerMessageMax: count + 1, bytesPerMessageMax: 8 * count + 7 });
  const byNumber = flowLimits({ entriesPerMessageMax: count, bytesPerMessageMax: 8 * count + 8 });
  for (const next of [1, 32, 33, 4_990, 5_000, 5_001]) {
    expect(batch(bySize, log, next)).toEqual(numbers.slice(next - 1, next - 1 + count));
    expect(batch(byNumber, log, next)).toEqual(numbers.slice(next - 1, next - 1 + count));
  }
});
