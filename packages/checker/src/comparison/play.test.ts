import { expect, test } from "vitest";
import { EXIT } from "../exit.ts";
import { comparison } from "./comparison-spec.ts";
import { playInTime } from "./play.ts";
import { SCENARIOS } from "./scenarios.ts";
import type { Scenario } from "./scenarios.ts";

const state = { durable: null, volatile: null };

test.each<[string, (self: string) => readonly object[], string, number?]>([
  ["throws", () => JSON.parse("{"), "JSON"],
  ["delivers nothing", () => [], "faulty delivers nothing"],
  ["sets a timer without a length", () => [{ type: "setTimer", timer: "tick" }], "It sets the timer tick"],
  ["talks to itself for ever", (to) => [{ type: "send", to, message: { type: "m" }, after: "now" }], "not ended", 50],
])("a protocol that %s is the user's error", (_, effectsOf, reason, milliseconds) => {
  const step = (self: string) => ({ state, effects: effectsOf(self) });
  const protocol = { name: "faulty", initial: () => null, start: step, step };
  const of = comparison({ protocol: protocol as never, config: (self) => self, timers: {}, standing: () => null });
  expect(() => playInTime(of, SCENARIOS[0] as Scenario, milliseconds)).toThrow(
    expect.objectContaining({ exitCode: EXIT.evaluation, message: expect.stringContaining(reason) }),
  );
});
