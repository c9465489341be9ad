import { expect, test } from "vitest";
import { a, command } from "../conformance/rounds-scenario.ts";
import { fitting, spreadsOf } from "./undelivered.ts";

test("portions that are limited by their size don't each copy all later messages", () => {
  const all = Array.from({ length: 1_000 }, (_, at) => command(`${at}`));
  let reads = 0;
  const get = (target: typeof all, field: string | symbol): unknown => {
    reads++;
    return Reflect.get(target, field);
  };
  const limits = { messagesPerRoundMax: Number.MAX_SAFE_INTEGER, bytesPerRoundMax: 80 };
  const spreads = spreadsOf(limits, { from: a, life: 1, first: 1, contents: new Proxy(all, { get }) });
  expect(spreads.flatMap(({ contents }) => contents)).toEqual(all);
  expect(reads).toBeLessThan(20 * all.length);
});

test("a portion that is limited by its size reads only as many messages as could fit", () => {
  const all = Array.from({ length: 1_000 }, () => command("x"));
  let reads = 0;
  const get = (target: typeof all, field: string | symbol): unknown => {
    reads++;
    return Reflect.get(target, field);
  };
  const limits = { messagesPerRoundMax: Number.MAX_SAFE_INTEGER, bytesPerRoundMax: 80 };
  expect(fitting(limits, new Proxy(all, { get }))).toEqual(all.slice(0, 2));
  expect(reads).toBeLessThan(20);
});
