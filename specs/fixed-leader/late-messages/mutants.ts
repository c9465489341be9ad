import { mutants } from "@quorate/checker";

const appointment = "../../../packages/core/src/fixed-leader/appointment.ts";

export default mutants([
  {
    id: "appointment-unwritten",
    about: "A node leads once its disk has the epoch, which a failover has written before the appointment.",
    source: "A bug of this implementation",
    file: appointment,
    find: ` && disk.leader === self`,
    replace: "",
    parameters: {},
    property: "leadsOnce",
  },
  {
    id: "epoch-known",
    about: "A node ignores its appointment if another message has brought the epoch first.",
    source: "A bug of this implementation",
    file: appointment,
    find: `epoch % HANDOVERS_MAX !== 0`,
    replace: "false",
    parameters: { prefix: "handovers" },
    property: "appointedLeads",
  },
]);
