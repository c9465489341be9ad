import { mutants } from "@quorate/checker";
import { guardMutants } from "./guards.ts";

const reconfiguration = "../../../packages/core/src/multi-paxos/reconfiguration.ts";
const requests = "../../../packages/core/src/multi-paxos/requests.ts";
const slots = "../../../packages/core/src/multi-paxos/slots.ts";

export default mutants([
  {
    id: "open-epoch",
    about: "A leader proposes commands behind a change of the members that is not chosen yet.",
    source: "Lamport 2001, section 3: the state machine determines the members that choose a command",
    file: requests,
    find: `  if (isChanging(state)) return refuse(config, state, request, "reconfiguring");\n`,
    replace: "",
    parameters: { first: 3, change: "n3 stays alone", commands: 2, order: "fifo" },
    property: "oneDecision",
  },
  {
    id: "revived-change",
    about: "A new leader proposes a change again, though a later slot may be decided by the old members.",
    source:
      "Lamport, Malkhi and Zhou, Stoppable Paxos (2008), section 3.2: a stop command is void if a later ballot went on",
    file: slots,
    find: `    else if (found.slice(at + 1).some((later) => ballotOf(later) > entry.ballot)) kept.push(HOLE);\n`,
    replace: "",
    parameters: { first: 3, change: "n3 stays alone", rival: true, elections: 1, silences: 1, order: "fifo" },
    property: "oneDecision",
  },
  {
    id: "early-epoch",
    about: "A node enters the next epoch before the present members have chosen it.",
    source: "Lamport 2001, section 3: the command has to be chosen and executed before",
    file: reconfiguration,
    find: `  const { delivered, groups } = volatile;`,
    replace: `  const { groups } = volatile;
  const delivered = log.before + log.entries.length;`,
    parameters: { order: "fifo" },
    property: "epochsBeginWhole",
  },
  {
    id: "left-alone",
    about: "The old leader was removed, and no new member takes over until it misses a leader.",
    source: "packages/core/src/multi-paxos/reconfiguration.ts, onStartEpoch",
    file: reconfiguration,
    find: `  return andThen(answered, (next) => campaign(config, next, promised));`,
    replace: `  return answered;`,
    parameters: { first: 3, change: "n3 stays alone", order: "fifo" },
    property: "nextEpochLed",
  },
  {
    id: "one-acceptor",
    about: "One acceptor is enough to choose a slot.",
    source: "Lamport 2001, section 2.2",
    file: "../../../packages/core/src/multi-paxos/chosen.ts",
    find: `ends[majorityOf(config) - 1]`,
    replace: `ends[0]`,
    parameters: { first: 3, change: "n3 stays alone", order: "fifo" },
    property: "deliveredIsDurable",
  },
  ...guardMutants,
]);
