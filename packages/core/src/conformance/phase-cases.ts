/** The clusters of all total order protocols for runs in phases: three to five nodes, with random options and changes of members. */

import fc from "fast-check";
import type { ReportLoss, Rounds } from "../equivalence/index.ts";
import type { FixedLeader } from "../fixed-leader/index.ts";
import { multiPaxosConfig } from "../multi-paxos/index.ts";
import type { MultiPaxos } from "../multi-paxos/index.ts";
import type { Paxos } from "../paxos/index.ts";
import { nodeId } from "../protocol.ts";
import type { NodeId, Signature } from "../protocol.ts";
import { raftConfig } from "../raft/index.ts";
import type { Raft } from "../raft/index.ts";
import type { RequestBeyond } from "../total-order/index.ts";
import { vrConfig } from "../viewstamped-replication/index.ts";
import type { ViewstampedReplication } from "../viewstamped-replication/index.ts";
import { zabConfig } from "../zab/index.ts";
import type { Zab } from "../zab/index.ts";
import { roundsMembers } from "./equivalence.ts";
import { fixedLeaderMembers } from "./fixed-leader.ts";
import { fixedLeaderOrder } from "./fixed-leader-order.ts";
import { multiPaxosOrder } from "./multi-paxos-order.ts";
import { paxosMembers } from "./paxos.ts";
import { raftOrder } from "./raft-simulation.ts";
import { paxosRoundsOrder } from "./rounds-order.ts";
import type { Case, OrderSubject } from "./total-order/subject.ts";
import { vrOrder } from "./viewstamped-replication-order.ts";
import { zabOrder } from "./zab-order.ts";

const names = fc.constantFrom(3, 4, 5, 5, 5).map((count) => ["a", "b", "c", "d", "e"].slice(0, count).map(nodeId));
const flag = fc.boolean();
const few = fc.integer({ min: 1, max: 3 });
const waits = { resendAfterHeartbeats: few, silentHeartbeats: fc.constantFrom(3, 10) };
const limits = { ...waits, entriesPerMessageMax: few, inflightMax: few, chunksInflightMax: few, lagMax: few };
/** Each option may also keep its default. */
const OPTIONAL = { requiredKeys: [] };

/** Clusters whose members change. In some of them two nodes are not members at first, and have no `nodes` in their configuration. */
function changing<S extends Signature, O>(
  subject: OrderSubject<S>,
  options: fc.Arbitrary<O>,
  configOf: (options: O & { readonly self: NodeId; readonly nodes: readonly NodeId[] }) => S["config"],
  change: (voters: readonly NodeId[], learners: readonly NodeId[]) => RequestBeyond<S>,
): fc.Arbitrary<Case<S>> {
  const ownRequests: OrderSubject<S>["ownRequests"] = (nodes) => {
    const arbitrary = fc
      .tuple(
        fc.oneof(fc.subarray([...nodes], { minLength: 1 }), fc.subarray([...nodes], { minLength: nodes.length - 1 })),
        fc.subarray([...nodes]),
      )
      .map(([voters, others]) =>
        change(
          voters,
          others.filter((node) => !voters.includes(node)),
        ),
      );
    return [...subject.ownRequests(nodes), { arbitrary, weight: 8 }];
  };
  return fc.tuple(names, fc.constantFrom(0, 0, 0, 2), options).map(([all, joining, chosen]) => {
    const first = all.slice(joining);
    const members = all.map((self) => ({
      id: self,
      config: configOf({ ...chosen, self, nodes: first.includes(self) ? first : [] }),
    }));
    return { subject: { ...subject, ownRequests }, members };
  });
}

export const vrCases: fc.Arbitrary<Case<ViewstampedReplication>> = changing(
  vrOrder,
  fc.record({ ...limits, polls: flag, partsInflightMax: few }, OPTIONAL),
  vrConfig,
  (nodes) => ({ type: "reconfigure" as const, nodes }),
);

export const multiPaxosCases: fc.Arbitrary<Case<MultiPaxos>> = changing(
  multiPaxosOrder,
  fc.record({ ...limits, polls: flag }, OPTIONAL),
  multiPaxosConfig,
  (nodes, learners) => ({ type: "reconfigure" as const, nodes, learners }),
);

export const zabCases: fc.Arbitrary<Case<Zab>> = changing(
  zabOrder,
  fc.record({ ...limits, sendsPings: flag, repeatsEpoch: flag }, OPTIONAL),
  zabConfig,
  (voters, observers) => ({ type: "reconfigure" as const, voters, observers }),
);

const CHECKED = { checkQuorum: { electionTicks: 3 } };
const LEASED = { ...CHECKED, reads: { type: "lease", leaseTicks: 2, driftTicks: 0 } } as const;

export const raftCases: fc.Arbitrary<Case<Raft>> = changing(
  raftOrder,
  fc.record({ ...limits, preVote: flag, clock: fc.constantFrom({}, {}, CHECKED, LEASED) }, OPTIONAL),
  ({ nodes, clock, ...options }) => raftConfig({ ...options, ...clock, voters: nodes }),
  (voters, learners) => ({ type: "changeMembership" as const, voters, learners }),
);

export const fixedLeaderCases: fc.Arbitrary<Case<FixedLeader>> = fc
  .tuple(names, fc.record({ ...limits, sendsPings: flag }, OPTIONAL))
  .map(([all, options]) => ({ subject: fixedLeaderOrder, members: fixedLeaderMembers(all, options) }));

const roundsOptions = fc.record(
  {
    messagesPerRoundMax: few,
    silentHeartbeats: fc.constantFrom(3, 4),
    resendAfterHeartbeats: few,
    goneAfterHeartbeats: fc.constantFrom(2, 3),
    resendsAll: flag,
    claimsIfCurrent: flag,
    underWay: fc.record({ inflightMax: few, chunksInflightMax: few }),
  },
  { requiredKeys: ["silentHeartbeats", "goneAfterHeartbeats"] },
);

export const paxosRoundsCases: fc.Arbitrary<Case<Rounds<Paxos, ReportLoss>>> = fc
  .tuple(names, roundsOptions, fc.constantFrom({}, { hasShortVotes: true } as const))
  .map(([all, options, votes]) => ({
    subject: paxosRoundsOrder,
    members: roundsMembers(paxosMembers(all, undefined, all, votes), options),
  }));
