import { expect, test } from "vitest";
import { abilitiesOf, protocolNames, protocols } from "./index.ts";
import { hasFixedMembers } from "../replacing.ts";
import { loadProtocol } from "./load.ts";
import { testRunnable } from "./testing/runnable-suite.ts";

for (const protocol of protocols.values()) protocol(testRunnable);

test("each protocol can be loaded by its name", async () => {
  expect(protocolNames).toEqual([...protocols.keys()]);
  for (const name of protocolNames) expect((await loadProtocol(name))?.((runnable) => runnable.name)).toBe(name);
  expect(await loadProtocol("none")).toBeNull();
});

test.each(protocolNames)("the name %s tells whether the members can change", (name) => {
  expect(hasFixedMembers(name)).toBe(!abilitiesOf(name).changesMembers);
});

test.each([
  ["multi-paxos", { type: "chosenSlots", cluster: "c", ballot: 1, after: 0, entries: [{ type: "noop", ballot: 1 }] }],
  ["paxos-rounds", { type: "decisions", round: 1, next: 2, latest: 2, entries: [] }],
])("with %s, the answer to a member that lags has entries", (name, answer) => {
  const hasEntries = protocols.get(name)?.((runnable) => {
    const message = runnable.readMessage(answer);
    return message !== null && runnable.hasEntries(message);
  });
  expect(hasEntries).toBe(true);
});

const promise = (ballot: number, after: number) => ({
  type: "promise",
  cluster: "c",
  ballot,
  after,
  entries: [],
  last: 9,
  chosen: 0,
});
const spread = (first: number) => ({ type: "messages", life: 1, first, contents: [{ type: "command", command: "x" }] });

test.each([
  ["multi-paxos", "the same promise", promise(1, 0), promise(1, 0), true],
  ["multi-paxos", "a later ballot's promise", promise(1, 0), promise(2, 0), true],
  ["multi-paxos", "the next part of a promise", promise(1, 0), promise(1, 5), false],
  ["paxos-rounds", "the same commands", spread(1), spread(1), true],
  ["paxos-rounds", "further commands", spread(1), spread(2), false],
])("with %s, whether a long message on its way holds back %s", (name, _, first, second, isDropped) => {
  const found = protocols.get(name)?.((runnable) => {
    const { ballots } = runnable;
    const [earlier, message] = [runnable.readMessage(first), runnable.readMessage(second)];
    return earlier === null || message === null
      ? null
      : ballots?.isRepeated(message) && ballots.waitsFor(message, earlier);
  });
  expect(found).toBe(isDropped);
});
