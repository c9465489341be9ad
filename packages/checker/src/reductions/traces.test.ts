/** A reduced search reports paths through the full system. Each has to end where its property says. */

import { nodeId } from "@quorate/core";
import { expect, test } from "vitest";
import { model, value } from "../model/model.ts";
import { systemOf } from "../subject.ts";
import { automata, lateClient, nameOf } from "../testing/automaton.ts";
import type { Automaton } from "../testing/automaton.ts";
import { compareReduced } from "../testing/reduced.ts";
import { clear, send, set } from "../testing/scripted.ts";
import { Reduction } from "./reduction.ts";

test("the last answer of a chain of dead messages turns out to have an answer too", () => {
  const answering = (message: string, to: string, answer: string): Automaton["config"] =>
    Object.fromEntries(["new", "GONE", "LATE"].map((state) => [`${state} ${message}`, [state, send(to, answer)]]));
  const subject = automata(
    {
      ada: {
        "new start": ["new", send("bob", "first")],
        ...answering("second", "bob", "third"),
        "new go": ["GONE"],
        "GONE fourth": ["GONE", send("bob", "fifth")],
        "GONE end": ["LATE"],
      },
      bob: { ...answering("first", "ada", "second"), ...answering("third", "ada", "fourth") },
    },
    {
      clients: { late: lateClient("ada", ["go", "wait", "end"]) },
      always: { claim: (s) => s.node("ada").disk !== "LATE" },
      // Without shortcuts, the first search that finds the violation is the last one.
      sometimes: { never: () => false },
    },
  );
  expect(compareReduced(subject, 10_000)?.verdict.violated).toBe("claim");
});

test("a crash that breaks a refinement is the last step, though the node restarts at once", () => {
  const subject = automata(
    { ada: { "new go": ["GONE"] } },
    {
      faults: { crashRecovery: 1 },
      observers: {
        seen: { initial: 0, observe: (seen, { type, disk }) => (type === "crash" && disk === "GONE" ? 1 : seen) },
      },
      refines: {
        claim: {
          model: model({ seen: value(0) }, { actions: (action) => ({ stay: action(() => ({ seen: 0 })) }) }),
          as: ({ history }) => ({ seen: history.seen }),
        },
      },
    },
  );
  expect(compareReduced(subject, 10_000)?.verdict.violated).toBe("claim");
});

test("a timeout that only an equivalent local state has is left out", () => {
  const timers = ["a", "b", "c", "d"];
  const keeping = (...kept: string[]) => [...timers.map(clear), ...kept.map(set)];
  const ada: Automaton["config"] = {
    "new start": ["new", ...timers.map(set)],
    // The local state `waiting` is found first and stands for `ready`, but no violation follows the timer `a`.
    "new a": ["waiting", ...keeping("idle")],
    "new d": ["ready", ...keeping()],
    "waiting idle": ["ready"],
    "waiting one": ["half", clear("idle")],
    "ready one": ["half"],
    "half two": ["whole", set("win")],
    "whole win": ["won", send("ada", "news")],
    // Two longer ways need fewer requests. Their states cover those of the shortest way, so the way with `idle` is first.
    "new c": ["c1", ...keeping("c")],
    "c1 c": ["c2", set("c")],
    "c2 c": ["half"],
    "new b": ["b1", ...keeping("b")],
    "b1 b": ["b2", set("b")],
    "b2 b": ["b3", set("b")],
    "b3 b": ["b4", set("b")],
    "b4 b": ["whole", set("win")],
  };
  const asking = (type: string) => ({ to: [nodeId("ada")], requests: [{ type }] });
  const heard: { readonly [input: string]: number } = { a: -1, win: 1 };
  const subject = automata(
    { ada },
    {
      clients: { one: asking("one"), two: asking("two") },
      timeouts: { ...Object.fromEntries([...timers, "win"].map((timer) => [timer, "unlimited"])), idle: 1 },
      observers: {
        seen: {
          initial: 0,
          observe: (seen, event) => (seen === 0 && event.type === "input" ? (heard[nameOf(event.input)] ?? 0) : seen),
        },
      },
      always: { claim: ({ history }) => history.seen < 1 },
    },
  );
  expect(compareReduced(subject, 10_000)?.verdict.violated).toBe("claim");
});

test("a search that is stopped does not report a property as reached that only holds without dead messages", () => {
  const subject = automata(
    { ada: { "new go": ["GONE", send("bob", "ping")] }, bob: {} },
    {
      clients: { late: lateClient("ada", ["go", "wait"]), other: lateClient("bob", []) },
      sometimes: { isSilent: (s) => s.node("ada").disk === "GONE" && s.messages.length === 0 },
    },
  );
  for (let slices = 0; slices < 20; slices++) {
    const reduction = new Reduction(systemOf(subject), {}, null, false, 1);
    let explorer = reduction.begin();
    for (let slice = 0; slice < slices; slice++) {
      explorer.advance(1);
      explorer = reduction.follow(explorer);
    }
    explorer.stop("interrupted");
    expect([...reduction.findings(explorer).reached.keys()]).toEqual([]);
  }
});
