/** Synchronous clusters of shapes that are rare among the random ones, compared with the naive explorer. */

import { nodeId } from "@quorate/core";
import { expect, test } from "vitest";
import { assertAgreement } from "../testing/agreement.ts";
import { scriptedCluster, set } from "../testing/scripted.ts";
import type { ScriptedOptions, Scripts } from "../testing/scripted.ts";

const asking = (...to: string[]) => ({ to: to.map(nodeId), requests: [{ type: "go" }] });
const synchrony = { timers: { tick: 2, alarm: 3 }, since: "start" } as const;
const inTurns = { start: [set("tick")], tick: [set("alarm")], alarm: [set("tick")] };
const counted = { counted: () => true };

test.each<[string, Scripts, ScriptedOptions]>([
  ["it begins with the timers that run at that moment", { bob: inTurns }, { synchrony: { timers: synchrony.timers } }],
  ["no timer fires before a write has reached the disk", { bob: inTurns }, { persistence: "asynchronous" }],
  ["nor with group commit", { bob: inTurns }, { persistence: "group-commit" }],
  [
    "a client asks its second node while the first is down",
    { ada: {}, bob: inTurns },
    { clients: { one: asking("ada", "bob") }, faults: { crashStop: 1 } },
  ],
  [
    "a client asks after another has finished",
    { bob: inTurns },
    { clients: { one: asking("bob"), two: asking("bob") } },
  ],
  [
    "timers become idle once a history no longer changes",
    { bob: { start: [set("tick"), set("alarm")], tick: [set("tick")], alarm: [set("alarm")] } },
    { observers: { events: { initial: 0, observe: (count: number) => Math.min(12, count + 1) } }, quiescent: counted },
  ],
  [
    "the order of the first timeouts decides whether timers become idle",
    {
      bob: {
        start: ["tick", "tock", "alarm"].map(set),
        tick: ["tick", "alarm"].map(set),
        tock: ["tock", "tick"].map(set),
      },
    },
    { synchrony: { ...synchrony, timers: { tick: 2, tock: 3, alarm: 4 } }, quiescent: counted },
  ],
])("%s", (_, scripts, options) => {
  const subject = scriptedCluster(scripts, { synchrony, eventually: {}, ...options });
  expect(assertAgreement(subject, {}).violated).toBeNull();
});
