import { mutants } from "@quorate/checker";

const answers = "../../../packages/core/src/multi-paxos/answers.ts";
const behind = "../../../packages/core/src/multi-paxos/behind.ts";
const learner = "../../../packages/core/src/multi-paxos/learner.ts";
const longPhase = "../../../packages/core/src/multi-paxos/long-phase.ts";
const replication = "../../../packages/core/src/multi-paxos/replication.ts";
const roles = "../../../packages/core/src/multi-paxos/roles.ts";

export default mutants([
  {
    id: "forgotten-parts",
    about: "A candidate that stops waiting drops the parts of a promise, but does not ask for them again.",
    source: "Lamport 2001, section 2.2, P2c",
    file: roles,
    find: `found: role.found,`,
    replace: `found: [],`,
    parameters: { silences: 1, heartbeats: 1 },
    property: "choiceStays",
  },
  {
    id: "waits-without-parts",
    about: "A candidate that waits for a further part drops the proposals that it has found.",
    source: "Lamport 2001, section 2.2, P2c",
    file: longPhase,
    find: `{ ...role, awaitsParts: true }`,
    replace: `{ ...role, found: [], awaitsParts: true }`,
    parameters: { rivals: true, polls: true, elections: 2, resendAfter: 2, heartbeats: 1 },
    property: "choiceStays",
  },
  {
    id: "lost-chunk-skipped",
    about: "A leader takes a snapshot with a lost chunk as received.",
    source: "packages/core/src/multi-paxos/types.ts, Progress",
    file: replication,
    find: `sendChunks(config, state, leader, { ...progress, sent: progress.chunk })`,
    replace: `{ progress: { ...progress, type: "stream", sent: progress.snapshot.index, inflight: [] }, messages: [] }`,
    parameters: { start: "follower", losses: 1, reports: 1, resendAfter: 2 },
    property: "acceptancesAreHeld",
  },
  {
    id: "chunks-not-repeated",
    about: "A leader does not go back to the first chunk for a follower that has restarted.",
    source: "packages/core/src/multi-paxos/messages.ts, Wanted",
    file: answers,
    find: `chunk < progress.chunk ? chunk : progress.sent`,
    replace: `progress.sent`,
    parameters: { start: "follower", crashes: 1, claim: "progress" },
    property: "snapshotsArrive",
  },
  {
    id: "snapshot-drops-later-slots",
    about: "A node that installs a snapshot drops what it has accepted for later slots.",
    source: "van Renesse and Altinbuken 2015, section 4.2",
    file: learner,
    find: `dropThrough(durable.log, index)`,
    replace: `{ before: index, entries: [] }`,
    parameters: { start: "candidate", elections: 2 },
    property: "choiceStays",
  },
  {
    id: "chosen-drops-later-slots",
    about: "A node that gets chosen slots drops what it has accepted for later ones, though its epoch goes on.",
    source: "Lamport 2001, section 2.5",
    file: behind,
    find: `[...taken, ...later]`,
    replace: `taken`,
    parameters: { start: "late member", reports: 1 },
    property: "choiceStays",
  },
  {
    id: "proposals-of-old-epoch",
    about: "A node takes its old proposals into the epoch of a snapshot.",
    source: "Lamport, Malkhi and Zhou, Stoppable Paxos (2008): nothing is chosen after a stop command",
    file: behind,
    find: `emptyLog<Entry>(durable.log.before)`,
    replace: `durable.log`,
    parameters: { start: "removed member", window: 2, losses: 1, reports: 1 },
    property: "ballotsAreOfEpoch",
  },
  {
    id: "members-not-restored",
    about: "A node enters the epoch of a snapshot without its members.",
    source: "Lamport 2001, section 3: the members are part of the state",
    file: behind,
    find: `isKnown ? known : group`,
    replace: `{ ...group, nodes: known.nodes }`,
    parameters: { start: "new member" },
    property: "membersAgree",
  },
  {
    id: "chunk-out-of-place",
    about: "A node that asks again keeps the chunk that came out of turn, in place of the missing one.",
    source: "packages/core/src/multi-paxos/messages.ts, ChosenSnapshot",
    file: behind,
    find: `ask(config, state, behind.from, behind.incoming)`,
    replace: `ask(config, state, behind.from, { index, ...withChunks(earlier, [data]) })`,
    parameters: { start: "removed member", heartbeats: 3, losses: 1, window: 2 },
    property: "snapshotsAreWhole",
  },
]);
