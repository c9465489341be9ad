import { mutants } from "@quorate/checker";

const file = "../../../packages/core/src/multi-paxos/leftovers.ts";

export default mutants([
  {
    id: "last-leftover-stays",
    about: "A leader fills one slot too few, so the last leftover can still be chosen.",
    source: "packages/core/src/multi-paxos/README.md, A proposal may be chosen much later",
    file,
    find: `Math.min(last, `,
    replace: `Math.min(last - 1, `,
    parameters: { fills: true, returned: true, commands: 1, elections: 1 },
    property: "leftoversStayOut",
  },
  {
    id: "former-leader-fills",
    about: "A node proposes no-ops at a ballot that it had before a restart, so that has two proposals for a slot.",
    source: "Lamport 2001, section 2.2: proposals have different numbers",
    file,
    find: ` || leaderOf(state) === null`,
    replace: ``,
    parameters: { fills: true, heartbeats: 1, commands: 1, crashes: 1, persistence: "group-commit" },
    property: "oneProposal",
  },
  {
    id: "fills-behind-change",
    about: "A leader proposes no-ops behind a change of the members, in slots that belong to the next ones.",
    source: "Lamport, Malkhi and Zhou 2008, Stoppable Paxos",
    file,
    find: `  if (isChanging(state)) return unchanged(state);\n`,
    replace: ``,
    parameters: { fills: true, heartbeats: 1, change: true, persistence: "group-commit" },
    property: "changesEndEpochs",
  },
]);
