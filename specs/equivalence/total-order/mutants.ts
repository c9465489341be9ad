import { mutants } from "@quorate/checker";
import { guardMutants } from "./guards.ts";

const requests = "../../../packages/core/src/equivalence/requests.ts";
const round = "../../../packages/core/src/equivalence/round.ts";
const rounds = "../../../packages/core/src/equivalence/rounds.ts";
const transfer = "../../../packages/core/src/equivalence/transfer.ts";
const undelivered = "../../../packages/core/src/equivalence/undelivered.ts";
const writes = "../../../packages/core/src/equivalence/writes.ts";

export default mutants([
  {
    id: "42",
    about: "A node proposes messages again that an earlier round has delivered.",
    source:
      "Chandra and Toueg 1996, atomic broadcast: R_delivered without A_delivered; Raft, section 8; etcd-io/etcd#14890",
    file: round,
    find: `undelivered: stillUndelivered(volatile.undelivered, volatile.position),`,
    replace: `undelivered: volatile.undelivered,`,
    parameters: {},
    property: "integrity",
  },
  {
    id: "order-of-arrival",
    about: "Each node delivers the decided messages in an order of its own, its own messages first.",
    source: "Chandra and Toueg 1996, atomic broadcast: deliver in some deterministic order",
    file: round,
    find: `entriesOf(round, messagesIn(value) ?? [])`,
    replace: `entriesOf(round, (messagesIn(value) ?? []).toSorted(({ from }) => (from === context.config.self ? -1 : 1)))`,
    parameters: { commands: 2 },
    property: "agreement",
  },
  {
    id: "delivered-claim",
    about: "The message by which a node becomes the coordinator is delivered like a client's command.",
    source: "Hadzilacos and Toueg 1994, validity",
    file: round,
    find: `      case "coordinate":
        return [];`,
    replace: `      case "coordinate":
        return [{ type: "output", output: { type: "deliver", index, command: null } }];`,
    parameters: { heartbeats: 1 },
    property: "validity",
  },
  {
    id: "first-of-round",
    about: "Only the first message of each round is delivered.",
    source: "Hadzilacos and Toueg 1994, total order",
    file: round,
    find: `entries.flatMap(({ from, life, content }, at)`,
    replace: `entries.slice(0, 1).flatMap(({ from, life, content }, at)`,
    parameters: { commands: 2 },
    property: "totalOrder",
  },
  {
    id: "read-at-once",
    about: "A node answers reads from what it has, without a place in the order.",
    source: "Ongaro 2014, section 6.4",
    file: requests,
    find: `      return accept(context, state, request, [{ type: "read", id: request.id }]);`,
    replace: `      return { state, effects: [{ type: "output", output: { type: "readable", id: request.id, index: 0 } }] };`,
    parameters: { reads: 1 },
    property: "linearizableReads",
  },
  {
    id: "same-life",
    about: "A restarted node does not notice that it has restarted, and uses the lowest ballot of Paxos again.",
    source: "packages/core/src/equivalence/README.md",
    file: rounds,
    find: `lives: before.lives + 1`,
    replace: `lives: 1`,
    parameters: { consensus: "paxos", nodes: 2, commands: 2, others: 0, crashes: 1 },
    property: "agreement",
  },
  {
    id: "decision-lost",
    about: "A node that decides by itself answers its clients before its disk has the decision.",
    source: "packages/core/src/equivalence/README.md; found by this model",
    file: writes,
    find: `  return durable === written || volatile.ahead !== null;`,
    replace: `  return durable === written || volatile.timers.length === 0;`,
    parameters: { nodes: 2, heartbeats: 1, crashes: 1 },
    property: "totalOrder",
  },
  {
    id: "any-round",
    about: "A message of another round's consensus counts in the present one.",
    source: "Chandra and Toueg 1996, atomic broadcast: each round has a consensus of its own",
    file: rounds,
    find: `if (round === instance.round) return`,
    replace: `return`,
    parameters: { others: 0, duplications: 1 },
    property: "integrity",
  },
  {
    id: "delivered-again",
    about: "The messages of each round are delivered twice.",
    source: "Hadzilacos and Toueg 1994, integrity",
    file: round,
    find: `entriesOf(round, messagesIn(value) ?? [])`,
    replace: `[...entriesOf(round, messagesIn(value) ?? []), ...entriesOf(round, messagesIn(value) ?? [])]`,
    parameters: {},
    property: "totalOrderBroadcast",
  },
  {
    id: "same-numbers",
    about: "After a loss, all portions of a node's messages are sent with the numbers of the first one.",
    source: "packages/core/src/equivalence/README.md",
    file: undelivered,
    find: `first: messages.first + at`,
    replace: `first: messages.first`,
    parameters: { nodes: 2, commands: 0, others: 2, batch: 1, reports: 1 },
    property: "integrity",
  },
  {
    id: "misnumbered-chunks",
    about: "Chunks that are sent ahead are numbered from the one that was asked for.",
    source: "packages/core/src/equivalence/README.md",
    file: transfer,
    find: `const at = first + offset;`,
    replace: `const at = wanted + offset;`,
    parameters: { others: 0, compactions: 1, heartbeats: 1, reports: 1, underWay: 2 },
    property: "snapshotsAreWhole",
  },
  {
    id: "misnumbered-rounds",
    about: "Decisions that are sent ahead name the round that was asked for as their first one.",
    source: "packages/core/src/equivalence/README.md",
    file: transfer,
    find: `type: "decisions", round, next`,
    replace: `type: "decisions", round: starts[0]?.round ?? round, next`,
    parameters: { commands: 3, others: 0, batch: 1, underWay: 2 },
    property: "agreement",
  },
  ...guardMutants,
]);
