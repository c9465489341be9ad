/** The clusters of all total order protocols for runs in phases: three to five nodes, with random options and changes of members. */

import * as fc from "fast-check";
import type { ReportLoss, Rounds } from "../equivalence/index.ts";
import type { FixedLeader } from "../fixed-leader/index.ts";
import { lastIndex } from "../log/index.ts";
import { multiPaxosConfig } from "../multi-paxos/index.ts";
import type { MultiPaxos } from "../multi-paxos/index.ts";
import type { Paxos } from "../paxos/index.ts";
import { nodeId } from "../protocol.ts";
import type { NodeId, Signature, State } from "../protocol.ts";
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
import type { PhaseCase } from "./total-order/phases-ending.ts";
import type { OrderSubject } from "./total-order/subject.ts";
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
): fc.Arbitrary<PhaseCase<S>> {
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
  const followersOf = (leader: State<S>) => subject.view.matches(leader).map(({ node }) => node);
  return fc.tuple(names, fc.constantFrom(0, 0, 0, 2), options).map(([all, joining, chosen]) => {
    const first = all.slice(joining);
    const members = all.map((self) => ({
      id: self,
      config: configOf({ ...chosen, self, nodes: first.includes(self) ? first : [] }),
    }));
    return { subject: { ...subject, ownRequests }, members, followersOf };
  });
}

export const vrCases: fc.Arbitrary<PhaseCase<ViewstampedReplication>> = changing(
  vrOrder,
  fc.record({ ...limits, polls: flag, partsInflightMax: few }, OPTIONAL),
  vrConfig,
  (nodes) => ({ type: "reconfigure" as const, nodes }),
);

/** The same, while one node loses disks. All groups have at least three nodes, since it could not recover in smaller ones. */
export const vrLostDiskCases: fc.Arbitrary<PhaseCase<ViewstampedReplication>> = vrCases
  .filter(({ members }) => members.some(({ config }) => config.nodes.length >= 3))
  .chain((of) => fc.constantFrom(...of.members).map(({ id }) => ({ ...of, subject: losingDisks(of.subject, id) })));

/** Most restarts of `node` find an empty disk. That depends on the disk alone, so that a lost one does not return. */
function losingDisks(
  subject: OrderSubject<ViewstampedReplication>,
  node: NodeId,
): OrderSubject<ViewstampedReplication> {
  const { protocol, view } = subject;
  let disk = 0;
  const withDisk = (config: ViewstampedReplication["config"]) => (config.self === node ? { ...config, disk } : config);
  return {
    ...subject,
    protocol: {
      ...protocol,
      start(config, durable) {
        const isLost = config.self === node && (durable.view + lastIndex(durable.log)) % 3 > 0;
        if (isLost) disk++;
        return protocol.start(withDisk(config), isLost ? protocol.initial(withDisk(config)) : durable);
      },
      step: (config, state, input) => protocol.step(withDisk(config), state, input),
    },
    ownRequests: (nodes) =>
      subject.ownRequests(nodes).map(({ arbitrary, weight }) => {
        return {
          arbitrary: arbitrary.filter((asked) => asked.type !== "reconfigure" || asked.nodes.length >= 3),
          weight,
        };
      }),
    // The properties of logs don't hold while an operation is missing on a lost disk.
    view: { ...view, matches: () => [] },
    mayLoseDelivered: true,
    watch() {
      let committed = 0;
      disk = 0;
      return {
        commitIndex: () => committed,
        onStep(_config, _before, _input, { state }) {
          committed = Math.max(committed, state.volatile.commitNumber);
        },
      };
    },
  };
}

export const multiPaxosCases: fc.Arbitrary<PhaseCase<MultiPaxos>> = changing(
  multiPaxosOrder,
  fc.record({ ...limits, polls: flag }, OPTIONAL),
  multiPaxosConfig,
  (nodes, learners) => ({ type: "reconfigure" as const, nodes, learners }),
);

export const zabCases: fc.Arbitrary<PhaseCase<Zab>> = changing(
  zabOrder,
  fc.record({ ...limits, sendsPings: flag, repeatsEpoch: flag }, OPTIONAL),
  zabConfig,
  (voters, observers) => ({ type: "reconfigure" as const, voters, observers }),
);

const CHECKED = { checkQuorum: { electionTicks: 3 } };
const LEASED = { ...CHECKED, reads: { type: "lease", leaseTicks: 2, driftTicks: 0 } } as const;

export const raftCases: fc.Arbitrary<PhaseCase<Raft>> = changing(
  raftOrder,
  fc.record({ ...limits, preVote: flag, clock: fc.constantFrom({}, {}, CHECKED, LEASED) }, OPTIONAL),
  ({ nodes, clock, ...options }) => raftConfig({ ...options, ...clock, voters: nodes }),
  (voters, learners) => ({ type: "changeMembership" as const, voters, learners }),
);

export const fixedLeaderCases: fc.Arbitrary<PhaseCase<FixedLeader>> = fc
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

export const paxosRoundsCases: fc.Arbitrary<PhaseCase<Rounds<Paxos, ReportLoss>>> = fc
  .tuple(names, roundsOptions, fc.constantFrom({}, { hasShortVotes: true } as const))
  .map(([all, options, votes]) => ({
    subject: paxosRoundsOrder,
    members: roundsMembers(paxosMembers(all, undefined, all, votes), options),
  }));
