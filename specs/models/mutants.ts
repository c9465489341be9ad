import { mutants } from "@quorate/checker";

const core = "../../packages/core/src";

export default mutants([
  {
    id: "one-view-change",
    about: "A view change that does not come to an end is never given up, although the next primary may be down too.",
    source:
      "Liskov and Cowling 2012, section 4.2: if a view change does not succeed, a replica starts one for the next view",
    file: `${core}/viewstamped-replication/roles.ts`,
    find: `return ["silence", "heartbeat"];`,
    replace: `return ["heartbeat"];`,
    parameters: { protocol: "viewstamped", nodes: "crash-stop" },
    property: "termination",
  },
  {
    id: "one-vote",
    about: "A node votes once when it looks for a leader, and not again, although the first vote may be lost.",
    source: "Junqueira, Reed and Serafini 2011, phase 0: processes look for a leader until they find one",
    file: `${core}/zab/heartbeat.ts`,
    find: `return andThen(voteToAll(config, state), again,`,
    replace: `return andThen(again(state),`,
    parameters: { protocol: "zab", nodes: "crash-stop" },
    property: "termination",
  },
  {
    id: "no-new-leader",
    about: "A node that misses its leader does not try to lead.",
    source: "Lamport 2001, section 3: if the leader fails, a new one is elected",
    file: `${core}/multi-paxos/roles.ts`,
    find: `return role.type === "follower" ? changeRole(config, state, leaderlessAfter(role)) : unchanged(state);`,
    replace: `return unchanged(state);`,
    parameters: { protocol: "multi-paxos", nodes: "crash-stop" },
    property: "termination",
  },
]);
