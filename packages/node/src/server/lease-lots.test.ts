import { setImmediate } from "node:timers/promises";
import type { Plain } from "@quorate/core";
import { expect, test } from "vitest";
import { FEATURES } from "../open-member.ts";
import { FakeClock } from "../shell/fake-clock.ts";
import { LeaseLots } from "./lease-lots.ts";
import { readQuestion } from "./member-words.ts";
import type { LeaseQuestion } from "./member-words.ts";

const lifeOf = ({ id }: Pick<LeaseQuestion, "id">) => ({ type: "life", life: { ttl: Number(id), grantedTtl: 1 } });

function answerTo(asked: Plain): Plain {
  const question = readQuestion(asked);
  if (question?.type === "leases") return question.questions.map(lifeOf);
  return question?.type === "renewLease" ? lifeOf(question) : null;
}

function begin(features: readonly string[]) {
  const open: { to: unknown; timeoutMs: number; answer: () => void }[] = [];
  const lots = new LeaseLots({
    leader: () => "2",
    onLeaderChange: () => () => undefined,
    clock: new FakeClock(),
    peers: {
      hadFeature: (_, feature) => features.includes(feature),
      ask: (to, asked, timeoutMs) =>
        new Promise((resolve) => open.push({ to, timeoutMs, answer: () => resolve(answerTo(asked)) })),
    },
  });
  const renew = (id: string, end = 1_000, leader = "2") => lots.ask(leader, { type: "renewLease", id }, end);
  return { open, renew };
}

test.each([
  ["this version", FEATURES, [512, 6]],
  ["an earlier version", [], [512, 512, 512, 464]],
])("each of 2,000 renewals gets its own answer from a leader of %s", async (_, features, questionsOfRoundTrips) => {
  const { open, renew } = begin(features);
  const ids = Array.from({ length: 2_000 }, (__, at) => `${at + 1}`);
  const lives = [];
  for (const id of ids) {
    lives.push(renew(id));
    await setImmediate();
  }
  for (const count of questionsOfRoundTrips) {
    expect(open).toHaveLength(count);
    for (const { answer } of open.splice(0)) answer();
    await setImmediate();
  }
  expect(await Promise.all(lives)).toEqual(ids.map((id) => lifeOf({ id })));
});

test("a lot is for one leader, and waits no longer than any of its callers", async () => {
  const { open, renew } = begin(FEATURES);
  const [toFormer] = [renew("1", 100, "9"), renew("2", 900), renew("3", 300), renew("4", 800)];
  expect(await toFormer).toEqual({ type: "notLeader" });
  expect(open).toMatchObject([{ to: "2", timeoutMs: 300 }]);
});
