/** The election timer: the paper, section 5.2. */

import { hasRecentLeader } from "./clock.ts";
import { mayCampaign } from "./configuration.ts";
import { SET_ELECTION, unchanged } from "./effects.ts";
import { campaign } from "./election.ts";
import { askForPreVotes } from "./prevote.ts";
import { withRole } from "./state.ts";
import { NEW_FOLLOWER } from "./terms.ts";
import type { RaftConfig, RaftState, RaftStep } from "./types.ts";

/** No message came from a leader while the timer ran. Only nodes that may be voters campaign then: dissertation, section 4.2. */
export function onElectionTimeout(config: RaftConfig, state: RaftState): RaftStep {
  if (state.volatile.role.type === "leader") return unchanged(state);
  if (hasRecentLeader(config, state)) return { state, effects: [SET_ELECTION] };
  if (!mayCampaign(config, state)) return giveLeaderUp(state);
  return config.preVote ? askForPreVotes(config, state) : campaign(config, state, "timeout");
}

/** A node without a vote waits for the next leader. */
function giveLeaderUp(state: RaftState): RaftStep {
  return { state: withRole(state, NEW_FOLLOWER), effects: [SET_ELECTION] };
}
