/** The order of records: between the recordings of several nodes, and around a write to the disk. */

import { hash } from "node:crypto";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { nodeId } from "@quorate/core";
import type { Effect, Input, Protocol, Signature, State } from "@quorate/core";
import { changesOf, digester, effectRecord, RECORDING_DIGEST, RECORDING_FORMAT } from "@quorate/core/recording";
import { afterEach, beforeEach, describe, expect, onTestFinished, test, vi } from "vitest";
import { checkRecordings } from "./check.ts";
import type { RecordingResult } from "./check.ts";
import { nodeFiles } from "./files.ts";
import { recordingSpec } from "./recording-spec.ts";

type Relay = Signature & {
  durable: number;
  request: { type: "send"; to: string; text: string } | { type: "write" };
};

/** Sends what it is asked to, and reports each write. */
const relay: Protocol<Relay> = {
  name: "relay",
  initial: () => 0,
  start: (_, durable) => ({ state: { durable, volatile: null }, effects: [] }),
  step(_, state, input) {
    if (input.type !== "request") return { state, effects: [] };
    const { request } = input;
    if (request.type === "write") {
      const output = { type: "written" };
      return { state: { ...state, durable: state.durable + 1 }, effects: [{ type: "output", output }] };
    }
    return {
      state,
      effects: [{ type: "send", to: nodeId(request.to), message: { type: request.text }, after: "now" }],
    };
  },
};

const digests = digester((content) => hash("sha256", content, "base64url").slice(0, 16));

/** Writes the records of one life. */
class Life {
  readonly node: string;
  readonly number: number;
  readonly records: object[];
  #state: State<Relay> = { durable: 0, volatile: null };
  #n = 0;

  constructor(node: string, number = 1) {
    this.node = node;
    this.number = number;
    const format = { format: RECORDING_FORMAT, digest: RECORDING_DIGEST, protocol: relay.name, cluster: "test" };
    this.records = [
      { type: "header", ...format, node, config: null, life: number, part: 1 },
      { type: "start", durable: null, ...this.#result(null, []) },
    ];
  }

  add(record: object): this {
    this.records.push(record);
    return this;
  }

  /** @param recorded the input in the recording, if it differs */
  step(input: Input<Relay>, recorded: object = input): this {
    const before = this.#state;
    const { state, effects } = relay.step(null, before, input);
    this.#state = state;
    return this.add({ type: "step", n: ++this.#n, input: recorded, ...this.#result(before, effects) });
  }

  sends(text: string, to: string): this {
    return this.step({ type: "request", request: { type: "send", to, text } }).add({
      type: "left",
      n: this.#n,
      effect: 0,
    });
  }

  receives(text: string, from: string): this {
    return this.step({ type: "receive", from: nodeId(from), message: { type: text } });
  }

  /** Without this, the recording ends as that of a killed node. */
  stops(): this {
    return this.add({ type: "end", reason: "closed", error: null });
  }

  #result(before: State<Relay> | null, effects: readonly Effect<Relay>[]): object {
    return {
      effects: effects.map((effect) => effectRecord(digests, effect)),
      changes: changesOf(digests, before, this.#state),
      digest: digests.digest(this.#state),
    };
  }
}

let folder = "";
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "quorate-order-"));
});
afterEach(() => rmSync(folder, { recursive: true }));

function check(...lives: readonly Life[]): Promise<RecordingResult> {
  const files = lives.map(({ node, number, records }) => {
    const file = join(folder, number === 1 ? node : `${node}.${number - 1}`);
    writeFileSync(file, records.map((record) => `${JSON.stringify(record)}\n`).join(""));
    return file;
  });
  const spec = recordingSpec({ protocol: relay, nodeSteps: {}, monitors: () => ({}), complete: () => ({}) });
  return checkRecordings(nodeFiles(files), spec, () => {}, new AbortController().signal);
}

describe("a message that is missing in a recording with a torn end", () => {
  test("was not sent if the sender's recording goes on with the answer to it", async () => {
    const { deviation } = await check(
      // This node only waits for the others.
      new Life("a").receives("lost", "c").stops(),
      new Life("b").receives("vote", "c").sends("answer", "c").stops(),
      new Life("c").receives("answer", "b"),
    );
    expect(deviation).toMatchObject({ kind: "network", rule: "notSent", place: { node: "b", step: 1 } });
    expect(deviation?.reason).toContain("the recording of c ends early, but only after events that depend on this one");
  });

  test("was not sent in a life before the torn one", async () => {
    const { deviation } = await check(
      new Life("a").receives("vote", "b").sends("answer", "b").stops(),
      new Life("b").stops(),
      new Life("b", 2).receives("answer", "a"),
    );
    expect(deviation?.rule).toBe("notSent");
  });

  test("can't be explained by an equal one that the sender sends later", async () => {
    const { deviation } = await check(
      new Life("a").receives("vote", "b").sends("answer", "b").stops(),
      new Life("b").receives("answer", "a").sends("vote", "a"),
    );
    expect(deviation?.rule).toBe("causality");
  });

  test("may have been sent after that end, also by several nodes in turn", async () => {
    const { verdict, notes } = await check(
      new Life("a").sends("ask", "c").receives("second", "b").stops(),
      new Life("b").receives("first", "c"),
      new Life("c").receives("ask", "a"),
    );
    expect([verdict, notes.sentAfterTear]).toEqual(["holds", 2]);
  });

  test.each(["other", "vote"])("may be answered in the sender's next life, which sends %s", async (text) => {
    const { verdict, notes } = await check(
      new Life("a").receives("vote", "b").sends("answer", "b").stops(),
      new Life("b"),
      new Life("b", 2).receives("answer", "a").sends(text, "a"),
    );
    expect([verdict, notes.sentAfterTear]).toEqual(["holds", 1]);
  });

  test("may be from a life whose file is empty", async () => {
    writeFileSync(join(folder, "b.7"), "");
    const { verdict } = await check(
      new Life("a").receives("vote", "b").sends("answer", "b").stops(),
      new Life("b").receives("answer", "a").stops(),
    );
    expect(verdict).toBe("holds");
  });
});

describe.each([
  ["an output", { type: "left", n: 1, effect: 0 }],
  ["the replacement of an output", { type: "left", n: 1, output: 0 }],
])("%s that waits for the disk", (_, left) => {
  const write = { type: "request", request: { type: "write" } } as const;
  const written = (): Life => new Life("a").step(write).step(write).add({ type: "flushed", n: 1 });
  const told = (life: Life): Life => life.step({ type: "persisted", durable: 1 }, { type: "persisted", step: 1 });

  test("leaves before the protocol is told of the disk; that of a later write leaves afterwards", async () => {
    const life = told(written().add(left)).add({ type: "flushed", n: 2 });
    expect((await check(life.add({ ...left, n: 2 }))).verdict).toBe("holds");
  });

  test("must not leave later", async () => {
    const { deviation } = await check(told(written()).add(left).stops());
    expect(deviation).toMatchObject({ kind: "shell", rule: "persistedBeforeLeft" });
  });

  test("need not leave, since a state machine may drop it", async () => {
    expect((await check(told(written()).stops())).verdict).toBe("holds");
  });
});

test("a second record of the same write does not allow a second `persisted`", async () => {
  const told = (life: Life): Life =>
    life.add({ type: "flushed", n: 1 }).step({ type: "persisted", durable: 1 }, { type: "persisted", step: 1 });
  const { deviation } = await check(told(told(new Life("a").step({ type: "request", request: { type: "write" } }))));
  expect(deviation?.reason).toContain("told twice");
});

describe("files that were joined into one", () => {
  const joined = (one: Life, other: Life): Life => other.records.reduce<Life>((all, record) => all.add(record), one);

  test("are refused if that hides a torn end", async () => {
    const sender = joined(new Life("b"), new Life("b", 2).stops());
    const checked = async () => await check(new Life("a").receives("vote", "b").stops(), sender);
    await expect(checked).rejects.toThrow("line 3 begins another file");
  });

  test("are refused if they belong to several nodes", async () => {
    await expect(check(joined(new Life("a").stops(), new Life("b", 2)))).rejects.toThrow("line 4 begins another file");
  });

  test("are checked if nothing is missing", async () => {
    expect((await check(joined(new Life("a").stops(), new Life("a", 2).stops()))).verdict).toBe("holds");
  });
});

test("a step without a result is named with its place", async () => {
  const life = new Life("a").step({ type: "request", request: { type: "write" } });
  // As a protocol does with a request of a type that it does not know.
  const step = vi.spyOn(relay, "step").mockReturnValue(undefined as never);
  onTestFinished(() => step.mockRestore());
  await expect(check(life)).rejects.toThrow(/line 3, step 1: the step .* no state and effects/);
});

test("a value that is nested too deeply for a replay is refused", async () => {
  const request = { type: "write", deep: JSON.parse(`${"[".repeat(1100)}${"]".repeat(1100)}`) as unknown };
  const life = new Life("a").step({ type: "request", request: { type: "write" } }, { type: "request", request });
  await expect(check(life)).rejects.toThrow("input.request: It is nested more than 1000 deep.");
});

describe("a lost write can't hide behind", () => {
  const written = (): Life =>
    new Life("a").step({ type: "request", request: { type: "write" } }).add({ type: "flushed", n: 1 });

  test("a second start in one life", async () => {
    const [, start = {}] = new Life("a").records;
    await expect(check(written().add(start))).rejects.toThrow("line 5 starts life 1 of node a a second time");
  });

  test("a life without a start", async () => {
    const state = { durable: 0, volatile: null };
    const next = new Life("a", 2);
    next.records[1] = {
      type: "resume",
      n: 0,
      state,
      timers: [],
      flushed: 0,
      durables: [{ n: 0, durable: null }],
      digest: digests.digest(state),
    };
    await expect(check(written().stops(), next)).rejects.toThrow("resumes life 2 of node a, which has not started");
  });
});
