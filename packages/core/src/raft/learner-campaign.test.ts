import { describe, expect, test } from "vitest";
import {
  a,
  afterIn,
  b,
  c,
  configWith,
  disk,
  entriesAfter,
  entriesOf,
  from,
  started,
} from "../conformance/raft-scenario.ts";
import type { RaftConfig, RaftInput } from "./types.ts";

describe.each([
  ["preVote", "preCandidate"],
  ["requestVote", "candidate"],
] as const)("after a %s", (type, campaigning) => {
  const preVote = type === "preVote";
  const learner = configWith({ preVote, voters: [b, c], learners: [a] });
  const asked = (lastLogTerm: number, term = 2) => {
    const end = { lastLogIndex: 2, lastLogTerm };
    return from(b, term, type === "preVote" ? { type, ...end } : { type, ...end, transfer: false });
  };
  const stepAfter = (config: RaftConfig, ...inputs: RaftInput[]) =>
    afterIn(config, started(disk(entriesOf([1, 2])), config), ...inputs);

  test("with an earlier log, a learner campaigns, once", () => {
    expect(stepAfter(learner, asked(1)).state.volatile.role.type).toBe(campaigning);
    expect(stepAfter(learner, asked(1), asked(1, 3)).effects).toEqual([]);
  });

  test("from a node with the other setting of `preVote`, a learner asks before it begins a term", () => {
    expect(stepAfter({ ...learner, preVote: !preVote }, asked(1)).state.volatile.role.type).toBe("preCandidate");
  });

  test("a learner whose loss of its vote is not committed waits for its own timer", () => {
    const voter = configWith({ preVote });
    const demoted = disk([...entriesOf([1]), { type: "configuration", term: 2, configuration: learner.bootstrap }]);
    expect(afterIn(voter, started(demoted, voter), asked(1)).state.volatile.role.type).toBe("follower");
  });

  test.each([
    ["a learner with the same log", learner, [asked(2)]],
    ["a learner in a later term", learner, [asked(1, 1)]],
    ["a learner with a leader", learner, [from(c, 2, entriesAfter(2, 2, [])), asked(1)]],
    ["a voter", configWith({ preVote }), [asked(1)]],
    ["a node that is not a member", configWith({ preVote, voters: [] }), [asked(1)]],
  ])("%s stays a follower", (_, config, inputs) => {
    expect(stepAfter(config, ...inputs).state.volatile.role.type).toBe("follower");
  });
});
