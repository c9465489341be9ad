/** Counts and logs a member's events. */

import { errorText } from "@quorate/core/words";
import type { MemberEvents, Shortage } from "../server/member-options.ts";
import type { NodeLog } from "./log.ts";
import type { MemberMetrics, RefusalReason } from "./metrics.ts";

const SHORTAGES: { readonly [shortage in Shortage]: string } = {
  quota: "a write would bring the data to the size that --quota-backend-bytes allows",
  memory:
    "this process has been short of memory for half a minute, although the data are smaller than --quota-backend-bytes",
  index:
    "the keys are so long that their index has used up its share of Node's heap; delete some and compact, or raise --max-old-space-size at the members with the smallest heap",
};

const PASSING_SHORTAGES: { readonly [reason in RefusalReason]: string } = {
  memory: "Node's heap is nearly full; if that happens often, raise --max-old-space-size",
  leases:
    "there is no memory for more leases; revoke some, or raise --max-old-space-size at the members with the smallest heap",
  compaction: "the store is full, but a compaction is still removing old versions",
};

const FAILED_ELECTIONS =
  "if disks or lines are slow, raise --election-timeout on all members; otherwise look for broken links";

const REFUSALS_LOGGED_EVERY_MS = 60_000;

export function memberEvents(metrics: MemberMetrics, log: NodeLog): MemberEvents {
  let refusalLoggedAt = -Infinity;
  let isStretched = false;
  return {
    onLeader(leader, term) {
      metrics.onLeader(leader, term);
      log.info({ leader, term }, leader === null ? "no leader is known" : "a member leads");
    },
    onApplied: (index, command) => {
      metrics.onApplied(index, command);
    },
    onProposal: (outcome, command) => {
      metrics.onProposal(outcome, command);
    },
    onSlowApply(command, ms) {
      metrics.onSlowApply();
      log.warn({ command: command.type, ms: Math.round(ms) }, "a command took long to apply");
    },
    onApplyFailed(index, command, err) {
      metrics.onApplyFailed();
      log.error({ index, command: command.type, err }, "a command could not be applied, and had no effect");
    },
    onReadFailed: () => {
      metrics.onReadFailed();
    },
    onFlush: (ms) => {
      metrics.onFlush(ms);
    },
    onPause(ms) {
      metrics.onPause(ms);
      log.warn({ ms: Math.round(ms) }, "this process was paused: the machine is overloaded, or was suspended");
    },
    onHung(isHung) {
      metrics.onHung(isHung);
      if (isHung) log.error({}, "the disk does not answer");
      else log.info({}, "the disk answers again");
    },
    onStretch(stretch) {
      metrics.onStretch(stretch);
      if (stretch === 1) log.info({}, "this member's timers have their usual lengths again");
      else if (!isStretched)
        log.warn({ advice: FAILED_ELECTIONS }, "elections fail, so this member slows its timers down");
      isStretched = stretch > 1;
    },
    onSpaceAlarm(shortage) {
      log.error(
        { reason: SHORTAGES[shortage] },
        "the cluster refuses writes until there is space and an operator has cleared the alarm NOSPACE",
      );
    },
    onWriteRefused(shortage, limit) {
      const reason = limit ?? shortage;
      metrics.onWriteRefused(reason);
      if (performance.now() - refusalLoggedAt < REFUSALS_LOGGED_EVERY_MS) return;
      refusalLoggedAt = performance.now();
      log.warn({ reason: PASSING_SHORTAGES[reason] }, "this member refuses writes for the moment");
    },
    onMessageHeld: () => {
      metrics.onMessageHeld();
    },
    onStrange(what, details) {
      metrics.onStrange();
      log.warn({ details }, what);
    },
    onSetback(what, error) {
      metrics.onSetback();
      log.warn({ reason: errorText(error) }, what);
    },
  };
}
