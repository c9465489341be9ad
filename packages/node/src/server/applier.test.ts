/** Delivered commands are applied in order, once, and in slices. */

import { setImmediate as turn } from "node:timers/promises";
import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import type { MachineSignature, Plain, StateMachine } from "@quorate/core";
import { expect, test } from "vitest";
import { Applier } from "./applier.ts";
import type { ApplierOptions, ReplicaOutput } from "./applier.ts";

/** A machine whose state is the list of its commands. */
interface Numbers extends MachineSignature {
  readonly state: readonly number[];
  readonly command: number;
  readonly result: number;
  readonly query: null;
  readonly answer: null;
}

const machine: StateMachine<Numbers> = {
  initial: [],
  isCommand: (value): value is number => typeof value === "number",
  isQuery: (value): value is null => value === null,
  apply: (state, command) => ({ state: [...state, command], result: command }),
  read: () => null,
  toChunks: (state) => state,
  fromChunks: (chunks) => chunks.filter((chunk) => typeof chunk === "number"),
};

/** An applier, and its outputs. Its clock advances by a millisecond with each reading. */
function applier(
  applied = 0,
  work: (command: number, state: readonly number[]) => number | null = () => 0,
  change: Partial<typeof machine> = {},
  options: Partial<Pick<ApplierOptions<Numbers>, "hasToWait" | "isAwaited" | "relieve" | "room" | "workOut">> = {},
) {
  const said: ReplicaOutput<Numbers>[] = [];
  const failures: unknown[] = [];
  let now = 0;
  let slices = 0;
  const subject = new Applier<Numbers>({
    machine: { ...machine, ...change },
    replica: { applied, state: [] },
    now: () => now++,
    tidy: (state) => (state.includes(0) ? state.toSpliced(state.indexOf(0), 1) : null),
    isAwaited: () => false,
    pilesUp: () => false,
    logBytes: () => Infinity,
    isStarting: () => false,
    hasToWait: () => false,
    relieve: () => null,
    room: () => null,
    workOut: (state, command) => {
      const count = typeof command === "number" ? work(command, state) : null;
      return count === null ? null : pauses(count);
    },
    ...options,
    onOutput: (output) => said.push(output),
    onSlice: () => {
      slices += 1;
    },
    onFailure: (error) => failures.push(error),
  });
  return { subject, said, failures, slices: () => slices };
}

function* pauses(count: number): Generator<void, void> {
  for (let at = 0; at < count; at++) yield;
}

function deliver(index: number, command: Plain = index) {
  return { type: "deliver", index, command } as const;
}

test("an applied command leaves memory while later ones still wait", async () => {
  setFlagsFromString("--expose-gc");
  const collect = runInNewContext("gc");
  const { subject } = applier(0, () => null, {}, { hasToWait: (_, command) => command === 10 });
  const outputs = Array.from({ length: 20 }, (_, at) => {
    const output = deliver(at + 1);
    subject.add(output);
    return new WeakRef(output);
  });
  subject.run();
  await expect.poll(() => subject.replica.applied).toBe(9);
  await turn();
  collect();
  expect(outputs.map((output) => output.deref()?.index).filter(Boolean)).toEqual([
    10, 11, 12, 13, 14, 15, 16, 17, 18, 19, 20,
  ]);
});

test("many commands are applied in slices, between which other work can run", async () => {
  const { subject, slices } = applier();
  for (let index = 1; index <= 100; index++) subject.add(deliver(index));
  subject.run();
  expect(subject.replica.state.length).toBeLessThan(20);
  // Other calls don't start the next slice early.
  const before = subject.replica;
  subject.run();
  expect(subject.replica).toBe(before);
  while (subject.isBehind) await turn();
  expect(subject.replica).toEqual({ applied: 100, state: Array.from({ length: 100 }, (_, at) => at + 1) });
  expect(slices()).toBeGreaterThan(5);
});

test("one long command is prepared in slices, and later ones wait", async () => {
  const { subject, said, slices } = applier(0, (command) => (command === 2 ? 100 : 0));
  for (const index of [1, 2, 3]) subject.add(deliver(index));
  subject.run();
  expect(subject.replica.state).toEqual([1]);
  while (subject.isBehind) await turn();
  expect(said.map((output) => output.type === "applied" && output.result)).toEqual([1, 2, 3]);
  expect(slices()).toBeGreaterThan(5);
});

test("a preparation waits for the write that it yields, and takes no turns meanwhile", async () => {
  let onWritten = (): void => {};
  const write = new Promise<void>((resolve) => (onWritten = resolve));
  function* workOut(_: unknown, command: Plain): Generator<Promise<void>, void> {
    if (command === 2) yield write;
  }
  const { subject, slices } = applier(0, undefined, {}, { workOut });
  for (const index of [1, 2, 3]) subject.add(deliver(index));
  subject.run();
  for (let turns = 0; turns < 5; turns++) await turn();
  expect([subject.replica.state, slices()]).toEqual([[1], 1]);
  onWritten();
  while (subject.isBehind) await turn();
  expect(subject.replica.state).toEqual([1, 2, 3]);
});

test("a command that can't be prepared is applied anyway, and the machine handles the error", async () => {
  const { subject, said, failures } = applier(0, (command) => {
    if (command === 2) throw new RangeError("Maximum call stack size exceeded");
    return 1;
  });
  for (const index of [1, 2, 3]) subject.add(deliver(index));
  subject.run();
  while (subject.isBehind) await turn();
  expect(said.map((output) => output.type === "applied" && output.result)).toEqual([1, 2, 3]);
  expect(failures).toEqual([]);
});

test("commands that the initial state includes are skipped", () => {
  const { subject, said } = applier(5);
  subject.add({ type: "restore", index: 3, chunks: [1, 2, 3] });
  for (const index of [4, 5, 6]) subject.add(deliver(index));
  subject.run();
  expect(said).toEqual([{ type: "applied", index: 6, command: 6, result: 6 }]);
  subject.add({ type: "restore", index: 9, chunks: [7, 8, 9] });
  subject.run();
  expect(subject.replica).toEqual({ applied: 9, state: [7, 8, 9] });
});

test("a read is answered after all earlier deliveries", async () => {
  const { subject, said } = applier();
  for (let index = 1; index <= 50; index++) subject.add(deliver(index));
  subject.add({ type: "readable", id: { id: "r", query: null }, index: 50 });
  subject.run();
  expect(said.some(({ type }) => type === "answer")).toBe(false);
  while (subject.isBehind) await turn();
  expect(said.at(-1)).toEqual({ type: "answer", id: "r", answer: null });
  expect(said).toHaveLength(51);
});

test("an error of the machine stops the applier, and is reported once", async () => {
  const broken = (): never => {
    throw new Error("the page is damaged");
  };
  const { subject, failures } = applier(0, broken, { apply: broken });
  for (const index of [1, 2]) subject.add(deliver(index));
  subject.run();
  subject.run();
  await turn();
  expect(failures).toEqual([new Error("the page is damaged")]);
  expect(subject.replica.applied).toBe(0);
});

test("work that can wait is done in small parts, while commands are applied", async () => {
  const { subject } = applier();
  // The machine's tidy work removes zeros.
  for (let index = 1; index <= 100; index++) subject.add(deliver(index, index % 2));
  subject.run();
  let isDone = false;
  const tidied = subject.tidied().then(() => {
    isDone = true;
  });
  await turn();
  expect(isDone).toBe(false);
  subject.add(deliver(101, 7));
  await tidied;
  expect(subject.replica).toEqual({ applied: 101, state: [...Array.from({ length: 50 }, () => 1), 7] });
  subject.stop();
});

test("that work takes shorter turns while clients wait for commands that are not delivered yet", () => {
  const removedIn = (isAwaited: boolean): number => {
    const { subject } = applier(
      0,
      () => null,
      { apply: () => ({ state: [0, 0, 0, 0, 0, 0, 0, 0, 0, 0], result: 0 }) },
      { isAwaited: () => isAwaited },
    );
    subject.add(deliver(1));
    subject.run();
    subject.stop();
    return 10 - subject.replica.state.length;
  };
  expect(removedIn(true)).toBeGreaterThan(0);
  expect(removedIn(true)).toBeLessThanOrEqual(removedIn(false) / 2);
});

test("that work changes no state for which a long command is being prepared, and is done between two of them", async () => {
  const prepared: (readonly number[])[] = [];
  const applied: (readonly number[])[] = [];
  const { subject } = applier(
    0,
    (command, state) => {
      prepared.push(state);
      return command * 50;
    },
    {
      apply(state, command, index) {
        applied.push(state);
        return machine.apply(state, command, index);
      },
    },
  );
  for (const [at, command] of [0, 0, 0, 1, 1, 1].entries()) subject.add(deliver(at + 1, command));
  subject.run();
  while (subject.isBehind) await turn();
  expect(applied.map((state, at) => state === prepared[at])).toEqual(applied.map(() => true));
  expect(applied.at(-1)).toEqual([1, 1]);
});

test("a stop leaves nobody waiting for that work", async () => {
  const { subject } = applier();
  for (let index = 1; index <= 100; index++) subject.add(deliver(index, 0));
  subject.run();
  const tidied = subject.tidied();
  subject.stop();
  await tidied;
  expect(subject.replica.state.length).toBeGreaterThan(0);
});

test("that work waits while the disk takes what it has changed, but short commands don't", async () => {
  let written: () => void = () => undefined;
  const disk = new Promise<void>((resolve) => {
    written = resolve;
  });
  const { subject } = applier(0, () => 1, {}, { relieve: () => disk });
  for (let index = 1; index <= 50; index++) subject.add(deliver(index, 0));
  subject.run();
  while (subject.isBehind) await turn();
  const left = subject.replica.state.length;
  subject.add(deliver(51, 7));
  subject.run();
  while (subject.isBehind) await turn();
  // Nothing was removed in the meantime.
  expect(subject.replica.state).toHaveLength(left + 1);
  const tidied = subject.tidied();
  written();
  expect(await tidied).toEqual({ applied: 51, state: [7] });
  subject.stop();
});

test("some commands wait while too much of that work is left", async () => {
  const hasToWait = (state: readonly number[], command: Plain): boolean =>
    command === 2 && state.filter((number) => number === 0).length > 20;
  const begun: number[] = [];
  const { subject } = applier(
    0,
    (command, state) => {
      if (command === 2) begun.push(state.filter((number) => number === 0).length);
      return command === 2 ? 1 : null;
    },
    {},
    { hasToWait },
  );
  for (let index = 1; index <= 60; index++) subject.add(deliver(index, 0));
  subject.add(deliver(61, 2));
  subject.run();
  while (subject.isBehind) await turn();
  expect(begun.at(-1)).toBeLessThanOrEqual(20);
  subject.stop();
});

test("a command waits until there is room for its changes, however many portions that takes", async () => {
  const portions: (() => void)[] = [];
  let written = 0;
  // Each command changes two portions.
  const room = (): Promise<void> | null =>
    written >= 2 * subject.replica.state.length ? null : new Promise((resolve) => portions.push(resolve));
  const { subject } = applier(0, undefined, undefined, { room });
  for (const index of [1, 2, 3]) subject.add(deliver(index));
  subject.run();
  for (const applied of [1, 1, 2, 2, 3]) {
    await turn();
    expect(subject.replica.state).toHaveLength(applied);
    written += 1;
    portions.shift()?.();
  }
});

test("reads do not wait for that room", () => {
  const { subject, said } = applier(0, undefined, undefined, { room: () => new Promise(() => undefined) });
  subject.add(deliver(1));
  subject.add({ type: "readable", index: 1, id: { id: 7, query: null } });
  subject.add(deliver(2));
  subject.run();
  expect(subject.replica.state).toHaveLength(1);
  expect(said.map(({ type }) => type)).toEqual(["applied", "answer"]);
});
