/** The protocols, each with a leader, and with the options of packages/node. */

import { isEqual } from "@quorate/checker";
import { log, nodeId } from "@quorate/core";
import type { NodeId, Signature, State } from "@quorate/core";
import type { FixedLeader } from "@quorate/core/fixed-leader";
import { isPing } from "@quorate/core/leader-log";
import type { MultiPaxos } from "@quorate/core/multi-paxos";
import type { ViewstampedReplication } from "@quorate/core/viewstamped-replication";
import type { Zab } from "@quorate/core/zab";
import * as fixed from "../fixed-leader/shared/nodes.ts";
import { view as fixedView } from "../fixed-leader/shared/view.ts";
import * as paxos from "../multi-paxos/shared/nodes.ts";
import { view as paxosView } from "../multi-paxos/shared/view.ts";
import { running } from "../shared/running.ts";
import * as viewstamped from "../viewstamped-replication/shared/nodes.ts";
import { view as viewstampedView } from "../viewstamped-replication/shared/view.ts";
import * as zab from "../zab/shared/nodes.ts";
import { view as zabView } from "../zab/shared/view.ts";
import type { Nodes } from "./line.ts";

type Limits = {
  readonly entriesPerMessageMax: number;
  readonly inflightMax: number;
  readonly chunksInflightMax: number;
  readonly silentHeartbeats: number;
  readonly resendAfterHeartbeats: number;
};

export interface Replication<S extends Signature = Signature> {
  readonly nodes: Nodes<S>;
  readonly leader: NodeId;
  /** The node at the end of the slow line. */
  readonly follower: NodeId;
  /** Whether the protocol allows this message of the leader to overtake entries. */
  mayOvertake(message: S["message"]): boolean;
  /** The names of the entries and chunks in a message. */
  contentOf(message: S["message"]): readonly string[];
  isLeader(state: State<S>): boolean;
  /** Whether a node has delivered everything, if so many commands are broadcast in the run. */
  hasAll(state: State<S>, commands: number): boolean;
}

const [N1, N2, N3] = [nodeId("n1"), nodeId("n2"), nodeId("n3")];

function entriesAfter(after: number, { length }: readonly unknown[]): readonly string[] {
  return Array.from({ length }, (_, at) => `entry ${after + 1 + at}`);
}

const ZAB_OPTIONS = { sendsPings: true, repeatsEpoch: true };

function zabBroadcast(count: number, limits: Limits): Replication<Zab> {
  return {
    nodes: zab.nodesWithLeader(zab.names(count), { ...limits, ...ZAB_OPTIONS }),
    leader: nodeId(`n${count}`),
    follower: N1,
    mayOvertake: (message) =>
      message.type === "newLeader" || message.type === "propose" ? isPing(message) : message.type !== "snap",
    contentOf(message) {
      if (message.type === "snap") return message.chunks.map((_, at) => `chunk ${message.first + at}`);
      return "entries" in message ? entriesAfter(message.after, message.entries) : [];
    },
    isLeader: zabView.isLeader,
    hasAll: (state, commands) => zabView.commitIndex(state) === commands,
  };
}

const CHUNKS = ["s1", "s2", "s3"];

/** Three nodes, of which n1 lacks both committed transactions. The first chunks of a snapshot of them are under way. */
function zabSnapshot(_: number, limits: Limits): Replication<Zab> {
  const names = zab.names(3);
  const index = zab.COMMITTED.committed.length;
  const disk: zab.Earlier["disk"] = (self) => {
    const whole = zab.COMMITTED.disk(self);
    const snapshot = { index, epoch: whole.currentEpoch, chunks: CHUNKS };
    return self === N1 ? whole : { ...whole, log: log.dropThrough(whole.log, index), snapshot };
  };
  return {
    ...zabBroadcast(names.length, limits),
    nodes: running(
      zab.nodesOf(names, names, { ...zab.COMMITTED, disk }, { ...limits, ...ZAB_OPTIONS }),
      [{ node: N3, input: { type: "timeout", timer: "heartbeat" } }],
      ({ type }) => type === "snap",
    ),
    hasAll: (state, commands) =>
      zabView.commitIndex(state) === index + commands && isEqual(state.durable.snapshot?.chunks ?? [], CHUNKS),
  };
}

function viewstampedReplication(count: number, limits: Limits): Replication<ViewstampedReplication> {
  return {
    nodes: viewstamped.nodesInView1(viewstamped.names(count), { ...limits, partsInflightMax: limits.inflightMax }),
    leader: N1,
    follower: N2,
    mayOvertake: (message) => message.type === "commit" && !message.isLost,
    contentOf(message) {
      if (message.type === "prepare") return entriesAfter(message.after, message.commands);
      return message.type === "newState" ? entriesAfter(message.after, message.entries) : [];
    },
    isLeader: viewstampedView.isLeader,
    hasAll: (state, commands) => viewstampedView.commitIndex(state) === commands,
  };
}

function multiPaxos(count: number, limits: Limits): Replication<MultiPaxos> {
  const election = { node: N1, input: { type: "timeout", timer: "election" } } as const;
  return {
    nodes: running(paxos.nodesOf(paxos.names(count), [N1], limits), [election]),
    leader: N1,
    follower: N2,
    mayOvertake: ({ type }) => type === "heartbeat" || type === "learn",
    contentOf: (message) => (message.type === "accept" ? entriesAfter(message.after, message.proposals) : []),
    isLeader: paxosView.isLeader,
    hasAll: (state, commands) => paxosView.commitIndex(state) === commands,
  };
}

function fixedLeader(count: number, limits: Limits): Replication<FixedLeader> {
  return {
    nodes: fixed.nodesOf(fixed.names(count), { ...limits, sendsPings: true }),
    leader: N1,
    follower: N2,
    mayOvertake: (message) => message.type === "append" && isPing(message),
    contentOf: (message) => (message.type === "append" ? entriesAfter(message.after, message.entries) : []),
    isLeader: fixedView.isLeader,
    // The first entry is the leader's no-op.
    hasAll: (state, commands) => fixedView.commitIndex(state) === 1 + commands,
  };
}

export const PROTOCOLS = {
  zab: zabBroadcast,
  "zab with a snapshot": zabSnapshot,
  viewstamped: viewstampedReplication,
  "multi-paxos": multiPaxos,
  "fixed-leader": fixedLeader,
};
