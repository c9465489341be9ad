/**
 * Random runs of a state machine with sessions, replicated by Raft: clients write, read and repeat, and nodes replace their logs
 * by snapshots, also of earlier states. All nodes must have the same state after the same commands, and reads must be current.
 */

import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { encode } from "../plain/encoding.ts";
import { arbitraryAction, arbitrarySchedule, Cluster, perform } from "../conformance/index.ts";
import type { Action } from "../conformance/index.ts";
import { journal } from "../conformance/journal.ts";
import type { Journal } from "../conformance/journal.ts";
import { raftMembers } from "../conformance/raft.ts";
import { untilFailure } from "../conformance/random-runs.ts";
import type { NodeId } from "../protocol.ts";
import { raft } from "../raft/index.ts";
import type { Raft } from "../raft/index.ts";
import type { TotalOrderProtocol } from "../total-order/index.ts";
import { replicated, sessions } from "./index.ts";
import type { Replica, Replicated, StateMachine, WithSessions } from "./index.ts";

type Machine = WithSessions<Journal>;
type Service = Replicated<Raft, Machine>;

const machine: StateMachine<Machine> = sessions(journal, { sessionsMax: 2 });
const members = raftMembers(["a", "b", "c"]).map(({ id, config }) => ({ id, config }));

/** The requests of clients and operators. `number` is that of a command, a word or a session, if it is needed. */
type Asked = {
  readonly type: "register" | "write" | "read" | "snapshot" | "keep" | "earlierSnapshot";
  readonly which: number;
  readonly number: number;
};
type Event = Asked | Exclude<Action<Service>, { readonly type: "request" }>;

const NONE = fc.constant({ type: "snapshot" } as const);
const asked: fc.Arbitrary<Asked> = fc.record({
  type: fc.constantFrom("register", "write", "write", "write", "read", "read", "snapshot", "keep", "earlierSnapshot"),
  which: fc.nat(2 ** 20 - 1),
  number: fc.nat(5),
});
const happening = arbitraryAction<Service>(NONE).filter((action) => action.type !== "request") as fc.Arbitrary<Event>;
const schedules = arbitrarySchedule(
  fc.oneof({ arbitrary: happening, weight: 4 }, { arbitrary: asked, weight: 1 }),
  400,
);

/** A replica in a certain life of its node. */
type Kept = { readonly life: number; readonly replica: Replica<Machine> };

class Run {
  readonly #cluster: Cluster<Service>;
  readonly #subject: StateMachine<Machine>;
  /** The encoded state after the command of each index. */
  readonly #states = new Map<number, string>();
  readonly #kept = new Map<NodeId, Kept>();
  /** For each read, the position of the word, and how many words had been written before it was requested. */
  readonly #reads: { readonly at: number; readonly written: number }[] = [];
  /** The longest journal so far. All others are beginnings of it. */
  #words: readonly string[] = [];
  #heard = 0;
  restores = 0;
  answers = 0;

  constructor(protocol: TotalOrderProtocol<Raft>, subject: StateMachine<Machine>) {
    this.#subject = subject;
    this.#cluster = new Cluster<Service>(replicated(protocol, subject), members);
    for (const { id } of members.slice(0, 1)) this.#cluster.input(id, { type: "timeout", timer: "election" });
    this.#cluster.settle();
  }

  act(event: Event): void {
    switch (event.type) {
      case "register":
      case "write":
      case "read":
      case "snapshot":
      case "keep":
      case "earlierSnapshot":
        this.#ask(event);
        break;
      case "deliver":
      case "duplicate":
      case "lose":
      case "persist":
      case "flush":
      case "timeout":
      case "crash":
      case "start":
        perform(this.#cluster, event);
    }
    this.#check();
  }

  #ask({ type, which, number }: Asked): void {
    const node = this.#cluster.nodes[which % members.length];
    if (node === undefined || node.life === null) return;
    const { applied, state } = node.life.memory.volatile;
    const kept = this.#kept.get(node.id);
    const request = this.#requestOf(type, number, kept?.life === node.starts ? kept.replica : null);
    if (type === "keep") this.#kept.set(node.id, { life: node.starts, replica: { applied, state } });
    if (request !== null) this.#cluster.input(node.id, { type: "request", request });
  }

  #requestOf(type: Asked["type"], number: number, kept: Replica<Machine> | null): Service["request"] | null {
    switch (type) {
      case "register":
        return { type: "broadcast", commands: [{ type: "register", client: number }] };
      case "write": {
        // The first sessions. Few numbers, so that many commands are copies.
        const [session, sequence] = [2 + (number % 2), number];
        const command = { type: "write", word: `${session}.${sequence}` } as const;
        return { type: "broadcast", commands: [{ type: "invoke", session, sequence, acknowledged: 0, command }] };
      }
      case "read": {
        const id = this.#reads.push({ at: number, written: this.#words.length }) - 1;
        return { type: "read", id, query: { type: "word", at: number } };
      }
      case "snapshot":
        return { type: "snapshot" };
      case "keep":
        return null;
      case "earlierSnapshot":
        return kept === null ? null : { type: "earlierSnapshot", replica: kept };
    }
  }

  #check(): void {
    for (const { id, life } of this.#cluster.nodes) {
      if (life === null) continue;
      const { applied, state } = life.memory.volatile;
      const encoding = encode(state);
      const known = this.#states.get(applied) ?? encoding;
      demand(known === encoding, "replicasAgree", `${id} has another state after ${applied} than others`);
      this.#states.set(applied, known);
      if (state.machine.length > this.#words.length) this.#words = state.machine;
      const { snapshot } = life.memory.durable;
      const snapped = snapshot === null ? undefined : this.#states.get(snapshot.index);
      if (snapshot === null || snapped === undefined) continue;
      const isSame = encode(this.#subject.fromChunks(snapshot.chunks)) === snapped;
      demand(isSame, "replicasAgree", `the snapshot of ${id} has another state after ${snapshot.index} than others`);
    }
    for (const { output } of this.#cluster.outputs.slice(this.#heard)) this.#hear(output);
    this.#heard = this.#cluster.outputs.length;
  }

  #hear(output: Service["output"]): void {
    if (output.type === "restored") this.restores++;
    if (output.type === "refused" && output.request.type === "read") {
      const encoding = encode(output.request);
      const isAsked = this.#reads.some(({ at }, id) => encode(requestOf(id, at)) === encoding);
      demand(isAsked, "refusedAsAsked", `a read is refused as ${encoding}`);
    }
    if (output.type !== "answer") return;
    this.answers++;
    const read = this.#reads[Number(output.id)];
    const word = this.#words[read?.at ?? 0] ?? null;
    const isCurrent =
      read !== undefined && (output.answer === word || (output.answer === null && read.at >= read.written));
    demand(
      isCurrent,
      "readsCurrent",
      `a read of word ${read?.at ?? "none"} is answered by ${output.answer ?? "nothing"}`,
    );
  }
}

function requestOf(id: number, at: number): Service["request"] {
  return { type: "read", id, query: { type: "word", at } };
}

function demand(condition: boolean, property: string, otherwise: string): asserts condition {
  if (!condition) throw new Error(`${property} does not hold: ${otherwise}.`);
}

function run(
  schedule: readonly Event[],
  protocol: TotalOrderProtocol<Raft> = raft,
  subject: StateMachine<Machine> = machine,
): Run {
  const simulation = new Run(protocol, subject);
  // The first session, so that most commands have one.
  simulation.act({ type: "register", which: 0, number: 0 });
  for (const event of schedule) simulation.act(event);
  return simulation;
}

test("replicas agree, reads are current, and refusals name what was asked", async () => {
  const property = fc.property(schedules, (schedule) => {
    run(schedule);
  });
  await fc.assert(property, { numRuns: 100 });
});

test("the runs restore snapshots and answer reads", async () => {
  const runs = (await fc.sample(schedules, { seed: 1990, numRuns: 50 })).map((schedule) => run(schedule));
  expect(runs.reduce((sum, { restores }) => sum + restores, 0)).toBeGreaterThan(20);
  expect(runs.reduce((sum, { answers }) => sum + answers, 0)).toBeGreaterThan(20);
});

describe("is found", () => {
  /** Raft with other effects. */
  function telling(change: (effect: Step["effects"][number], input: Input) => Step["effects"][number]) {
    const protocol: TotalOrderProtocol<Raft> = {
      ...raft,
      step(config, before, input) {
        const { state, effects } = raft.step(config, before, input);
        return { state, effects: effects.map((effect) => change(effect, input)) };
      },
    };
    return protocol;
  }
  type Step = ReturnType<typeof raft.step>;
  type Input = Parameters<typeof raft.step>[2];

  const hasty = telling((effect, input) => {
    if (input.type !== "request" || input.request.type !== "read") return effect;
    return { type: "output", output: { type: "readable", id: input.request.id, index: 0 } };
  });
  const forgetful = telling((effect) => {
    if (effect.type !== "output" || effect.output.type !== "refused" || effect.output.request.type !== "read")
      return effect;
    return { ...effect, output: { ...effect.output, request: { type: "read", id: "another" } } };
  });
  const half: StateMachine<Machine> = {
    ...machine,
    toChunks: ({ machine: words }) => machine.toChunks({ sessions: [], machine: words }),
  };

  test.each([
    ["replicasAgree", raft, half],
    ["readsCurrent", hasty, machine],
    ["refusedAsAsked", forgetful, machine],
  ] as const)("a violation of %s", async (name, protocol, subject) => {
    const property = fc.property(schedules, (schedule) => {
      run(schedule, protocol, subject);
    });
    const found = await untilFailure(property, { seed: 1990, numRuns: 500 });
    expect(String(found.errorInstance)).toContain(`${name} does not hold`);
  });
});
