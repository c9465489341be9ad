/**
 * A leader that sends many messages in one step does not copy its list of unanswered ones for each.
 *
 * These tests are fast, but they replace the iterator of arrays, after which V8 stays slower. As long tests they get their own process.
 */

import { expect, test } from "vitest";
import * as raft from "../conformance/raft-scenario.ts";
import * as vr from "../conformance/viewstamped-replication-scenario.ts";
import { append, emptyLog } from "../log/index.ts";
import { flow, flowLimits } from "./index.ts";
import type { EpochEntry } from "./index.ts";

const LIMITS = { entriesPerMessageMax: 1, inflightMax: Number.MAX_SAFE_INTEGER };
const COMMANDS = Array.from({ length: 1_000 }, (_, at) => `${at}`);
const ELEMENTS_MAX = 50 * COMMANDS.length;

/** The result of `run`, and the number of elements in the arrays that it has spread or iterated over. */
function counted<T>(run: () => T): { readonly result: T; readonly elements: number } {
  const { values } = Array.prototype;
  let elements = 0;
  Reflect.set(Array.prototype, Symbol.iterator, function (this: unknown[]) {
    elements += this.length;
    return values.call(this);
  });
  try {
    const result = run();
    return { result, elements };
  } finally {
    Reflect.set(Array.prototype, Symbol.iterator, values);
  }
}

test("Raft", () => {
  const config = raft.configWith(LIMITS);
  const { state } = raft.afterIn(config, raft.elected(raft.disk([]), config), raft.from(raft.b, 1, raft.matchedTo(1)));
  const { result, elements } = counted(() => raft.afterIn(config, state, raft.broadcast(...COMMANDS)));
  expect(result.effects).toHaveLength(COMMANDS.length);
  expect(elements).toBeLessThan(ELEMENTS_MAX);
});

test("Viewstamped Replication", () => {
  const config = vr.configOf(vr.a, LIMITS);
  const leading = vr.leading(config);
  const { result, elements } = counted(() => vr.after(config, leading, vr.broadcast(...COMMANDS)));
  expect(vr.sent(result.effects)).toHaveLength(2 * COMMANDS.length);
  expect(elements).toBeLessThan(ELEMENTS_MAX);
});

test("`flow`, for Zab and the fixed leader", () => {
  const entries = COMMANDS.map(() => ({ epoch: 1 }));
  const held = { log: append(emptyLog<EpochEntry>(), entries), snapshot: null };
  const outbox = { limits: flowLimits(LIMITS), held, entries: () => "entries", chunks: () => "chunks" };
  const progress = { type: "stream", node: raft.b, match: 0, round: 0, silent: 0, sent: [] } as const;
  const { result, elements } = counted(() => flow(outbox, progress));
  expect(result.messages).toHaveLength(COMMANDS.length);
  expect(elements).toBeLessThan(ELEMENTS_MAX);
});
