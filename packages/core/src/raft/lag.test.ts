/** With `lagMax`, a follower on a slow line is spared the empty messages that a fast quorum causes. */

import { expect, test } from "vitest";
import {
  after,
  afterIn,
  b,
  broadcast,
  c,
  configWith,
  disk,
  elected,
  from,
  matchedTo,
  request,
  timeout,
} from "../conformance/raft-scenario.ts";
import type { RaftInput } from "./index.ts";

const leader = after(elected(disk([])), from(b, 1, matchedTo(1)), from(c, 1, matchedTo(1))).state;

/** The messages to c. Each write is on disk at once. */
function sentToC(options: { lagMax?: number }, inputs: readonly RaftInput[]) {
  const config = configWith({ inflightMax: 2, ...options });
  let state = leader;
  return inputs.flatMap((input) => {
    const step = afterIn(config, state, input);
    ({ state } = afterIn(config, step.state, { type: "persisted", durable: step.state.durable }));
    return step.effects.flatMap((of) =>
      of.type === "send" && of.to === c && of.message.type === "appendEntries" ? [of.message] : [],
    );
  });
}

test.each([
  { options: {}, rounds: [1, 2, 3, 4, 5, 6, 7, 7, 8] },
  { options: { lagMax: 2 }, rounds: [1, 2, 3, 6, 7, 8] },
])("with $options, a follower that only answers the heartbeat gets the rounds $rounds", ({ options, rounds }) => {
  const read = (id: number) => [request({ type: "read", id }), from(b, 1, matchedTo(1, id))];
  const inputs = [
    ...[1, 2, 3, 4, 5, 6, 7].flatMap(read),
    timeout("heartbeat"),
    from(c, 1, matchedTo(1, 7)),
    ...read(8),
  ];
  expect(sentToC(options, inputs).map(({ round }) => round)).toEqual(rounds);
});

test.each([
  { options: {}, commits: [2, 3, 4, 5] },
  { options: { lagMax: 2 }, commits: [2, 3] },
])(
  "with $options, a slow follower is told of the commits $commits, and of all with its next entries",
  ({ options, commits }) => {
    const writes = [2, 3, 4, 5].flatMap((index) => [broadcast("x"), from(b, 1, matchedTo(index))]);
    const sent = sentToC(options, [...writes, from(c, 1, matchedTo(2))]);
    expect(sent.filter(({ entries }) => entries.length === 0).map(({ leaderCommit }) => leaderCommit)).toEqual(commits);
    expect(sent.at(-1)).toMatchObject({ prevLogIndex: 3, leaderCommit: 5 });
  },
);

test("the limit is at least 1", () => {
  expect(() => configWith({ lagMax: 0 })).toThrow("lagMax is 0");
});
