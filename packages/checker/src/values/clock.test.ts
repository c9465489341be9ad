import { afterEach, expect, test, vi } from "vitest";
import { atAnotherTime } from "./clock.ts";

afterEach(() => vi.restoreAllMocks());

const UNITS = ["year", "month", "day", "dayOfWeek", "hour", "minute", "second", "millisecond"] as const;

test.each(["UTC", "Europe/Berlin", "Australia/Lord_Howe"])("the other time differs in each unit in %s", (zone) => {
  const first = Date.UTC(2027, 0, 1, 0, 59, 59, 999);
  const now = vi.spyOn(Date, "now").mockReturnValue(first);
  const shift = atAnotherTime(() => Date.now()) - first;
  now.mockRestore();
  const at = (time: number) => Temporal.Instant.fromEpochMilliseconds(time).toZonedDateTimeISO(zone);
  const same = new Set<string>();
  for (let hours = 0; hours < 4 * 366 * 24; hours += 7) {
    const time = first + hours * 3_600_000;
    const [one, other] = [at(time), at(time + shift)];
    for (const unit of UNITS) if (one[unit] === other[unit]) same.add(unit);
  }
  expect([...same]).toEqual([]);
});
