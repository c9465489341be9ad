import { log, nodeId } from "@quorate/core";
import type { Plain } from "@quorate/core";
import { expect, test } from "vitest";
import { primaryObserver } from "./primary-order.ts";

const view = { isLeader: () => true, term: () => 1, log: (durable: Plain) => durable };
const logOf = (commands: string[]) =>
  log.append(
    log.emptyLog<Plain>(),
    commands.map((command) => ({ command })),
  );

test.each([
  ["accepted", ["x", "y"], { 1: ["x", "y"] }],
  ["refused", ["x"], { 1: ["x"] }],
])("a command is %s while the disk still writes", (_, logged, history) => {
  const event = {
    type: "input",
    node: nodeId("ada"),
    input: { type: "request", request: { type: "broadcast", commands: ["y"] } },
    effects: [],
    state: { durable: logOf(logged), volatile: null },
    disk: logOf([]),
  } as const;
  expect(primaryObserver(view as never).observe({ 1: ["x"] }, event)).toEqual(history);
});
