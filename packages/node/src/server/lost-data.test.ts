import { log, nodeId } from "@quorate/core";
import { expect, test } from "vitest";
import { introductionOf } from "../admission/introduction.ts";
import { newRecord } from "../admission/record.ts";
import { fixedLeaderRunnable } from "../protocols/fixed-leader.ts";
import { foundCluster } from "./bootstrap.ts";
import type { AskCluster } from "./bootstrap.ts";
import { demandCommitted } from "./lost-data.ts";
import { readQuestion } from "./member-words.ts";

const initialCluster = ["self", "down", "other"].map((name) => ({ name, peerUrls: [name] }));
const identity = foundCluster({ initialCluster, name: "self", token: "", protocol: "fixed-leader" });
const self = nodeId(identity.memberId);
const disk = { epoch: 3, leader: self, appointer: null, log: log.emptyLog<never>(10), snapshot: null };
const recordWith = (mark: string | null) => ({ ...newRecord("admitted", ""), mark });

type Told = { term?: number; index?: number; mark?: string | null; ownMark?: string | null };

async function start({ term = 3, index = 11, mark = "ours", ownMark = "ours" }: Told) {
  const ask: AskCluster = async ([url], question) => {
    if (url !== "other") throw new Error("no connection");
    if (readQuestion(question)?.type === "committed") return { term, index };
    return { own: introductionOf("other", recordWith(mark)), mismatch: null, wasFounding: true };
  };
  const resumed = fixedLeaderRunnable.resumption?.(self, disk) ?? expect.unreachable();
  await demandCommitted(resumed, identity, recordWith(ownMark), ask);
}

test.each([3, 5])("a leader that lacks an entry which was committed in term %i does not start", async (term) => {
  await expect(start({ term })).rejects.toThrow(/it lacks the entries 11 to 11.*quorate failover/);
});

test.each<[string, Told]>([
  ["it has all committed entries", { index: 10 }],
  ["a failover has replaced it", { term: 1_000_000 }],
  ["the other member has another history", { mark: "theirs" }],
  ["the histories have no marks to compare", { mark: null, ownMark: null }],
])("a leader starts if %s", async (_, told) => {
  await expect(start(told)).resolves.toBeUndefined();
});

test("a follower may lack committed entries", () => {
  expect(fixedLeaderRunnable.resumption?.(nodeId("other"), disk)).toBeNull();
});
