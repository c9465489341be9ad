import { mutants } from "@quorate/checker";
import { guardMutants } from "./guards.ts";

const main = "../../../packages/core/src/raft/index.ts";
const checkQuorum = "../../../packages/core/src/raft/check-quorum.ts";
const electionTimer = "../../../packages/core/src/raft/election-timer.ts";
const prevote = "../../../packages/core/src/raft/prevote.ts";

export default mutants([
  {
    id: "22",
    about: "A node does not inform a pre-candidate that its term is too low, so no leader is ever elected.",
    source: "etcd-io/etcd#8243",
    file: prevote,
    find: `    return { state, effects: [send(config, state, from, { type: "preVoteReply", voteGranted: false })] };`,
    replace: `    return unchanged(state);`,
    parameters: { links: "without-n3", earlier: "higher-term-shorter-log", elections: 4 },
    property: "leaderElected",
  },
  {
    id: "23",
    about:
      "A node that is cut off from its leader campaigns at once, and deposes it through a node that is connected to both.",
    source: "Howard and Abraham, Raft does not guarantee liveness in the face of network faults, 2020-12-12",
    file: electionTimer,
    find: `return config.preVote ? askForPreVotes(config, state) : campaign(config, state, "timeout");`,
    replace: `return campaign(config, state, "timeout");`,
    parameters: { links: "hub", checkQuorum: false, elections: 3 },
    property: "undisturbed",
  },
  {
    id: "23-no-step-down",
    about: "A leader without answers from a majority continues to lead, and its followers can't elect another one.",
    source: "Howard and Abraham, 2020-12-12; Ongaro 2014, section 6.2",
    file: checkQuorum,
    find: `    return becomeFollower(config, state, state.durable.term, null);`,
    replace: `    return unchanged(state);`,
    parameters: { ticks: 1, elections: 1, candidates: 1 },
    property: "leaderStepsDown",
  },
  {
    id: "23-disruptive-vote",
    about: "A node that has just heard from its leader adopts a candidate's higher term.",
    source: "Ongaro 2014, section 4.2.3",
    file: main,
    find: `  return state.volatile.role.type === "leader" || hasRecentLeader(config, state);`,
    replace: `  return false;`,
    parameters: { links: "hub", preVote: false, elections: 3 },
    property: "undisturbed",
  },
  {
    id: "prevote-despite-leader",
    about: "A node grants prevotes although it has a leader.",
    source: "Ongaro 2014, section 9.6: only those grant that have not heard from a leader",
    file: prevote,
    find: `  if (hasLeader(config, state) && !showsLaterLeader(config, state, message)) return unchanged(state);\n`,
    replace: "",
    parameters: { checkQuorum: false },
    property: "undisturbed",
  },
  {
    id: "grant-of-own-term",
    about: "A grant contains the sender's own term instead of the request's, so a node with a later term ignores it.",
    source: "Ongaro 2014, section 9.6; etcd-io/raft, MsgPreVoteResp, which has the term of the question",
    file: prevote,
    find: `  return { ...reply, message: { ...reply.message, term } };`,
    replace: `  return term < 0 ? { ...reply, message: { ...reply.message, term } } : reply;`,
    parameters: { links: "without-n3", earlier: "higher-term", elections: 1, candidates: 1 },
    property: "leaderElected",
  },
  {
    id: "leader-not-counted",
    about:
      "A leader does not count itself: if one of three members is down, it steps down although the other one answers.",
    source:
      "Ongaro 2014, section 6.2: a leader steps down if it can't reach a majority of the cluster, itself included",
    file: checkQuorum,
    find: `[config.self, ...active]`,
    replace: `active`,
    parameters: { ticks: 1, order: "fifo" },
    property: "answeredLeaderStays",
  },
  {
    id: "names-itself",
    about: "A leader that has stepped down names itself as the leader, and sends its clients' reads to itself.",
    source: "Ongaro 2014, section 6.2: clients of a leader that steps down are to find another one",
    file: checkQuorum,
    find: `return becomeFollower(config, state, state.durable.term, null);`,
    replace: `return becomeFollower(config, state, state.durable.term, config.self);`,
    parameters: { ticks: 1, elections: 1, candidates: 1 },
    property: "followsAnother",
  },
  {
    id: "waits-for-ever",
    about:
      "A follower whose election timer fires while it has a leader never campaigns again, even if that leader crashes.",
    source: "Ongaro and Ousterhout 2014, Figure 2, rules for followers: if election timeout elapses",
    file: electionTimer,
    find: `return { state, effects: [SET_ELECTION] };
  if (!mayCampaign`,
    replace: `return unchanged(state);
  if (!mayCampaign`,
    parameters: { ticks: 1, order: "fifo" },
    property: "timersRun",
  },
  ...guardMutants,
]);
