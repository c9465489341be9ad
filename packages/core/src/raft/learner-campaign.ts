/** The one case in which a learner campaigns. */

import { currentConfiguration, mayCampaign } from "./configuration.ts";
import { unchanged } from "./effects.ts";
import { campaign } from "./election.ts";
import { compareLogs, lastEntry } from "./log-terms.ts";
import type { PreVote, RequestVote } from "./messages.ts";
import { askForPreVotes, hasLeader } from "./prevote.ts";
import type { RaftConfig, RaftState, RaftStep } from "./types.ts";

/**
 * A candidate asks a learner only if it takes it for a voter, for example by a promotion that was never committed. If the learner's log
 * is the later one, the candidate may lack its vote, and deny its own to all other voters. So the learner campaigns itself. It needs a
 * quorum of the voters, and steps down once they have its log, as a removed leader does.
 */
export function campaignIfNeeded(config: RaftConfig, state: RaftState, request: PreVote | RequestVote): RaftStep {
  if (!blocksCandidate(config, state, request)) return unchanged(state);
  return config.preVote || request.type === "preVote"
    ? askForPreVotes(config, state)
    : campaign(config, state, "timeout");
}

function blocksCandidate(config: RaftConfig, state: RaftState, request: PreVote | RequestVote): boolean {
  const { durable, volatile } = state;
  const isLearner = currentConfiguration(config, state).learners.includes(config.self) && !mayCampaign(config, state);
  const waits = volatile.role.type === "follower" && !hasLeader(config, state);
  return isLearner && waits && request.term >= durable.term && compareLogs(request, lastEntry(durable)) < 0;
}
