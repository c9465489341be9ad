/** Checks the form of each option of a cluster by itself. */

import type { Plain, Protocol, Signature } from "@quorate/core";
import { plainFault } from "@quorate/core/plain";
import { STRENGTHS } from "../liveness/tasks.ts";
import { anything, budget, each, fields, func, list, oneOf, positive, text, yesOrNo } from "../options.ts";
import type { Check } from "../options.ts";
import { PROPERTY_CHECKS } from "../properties.ts";
import { checkSymmetry } from "../symmetry/declaration.ts";
import { synchronyFields } from "./check-synchrony.ts";
import type { Client, Cluster, ClusterNode, Fairness, Faults, Network, Observer } from "./cluster.ts";

const protocol: Check = (value, place) => {
  each(anything)(value, place);
  const { initial, start, step } = value as Partial<Protocol<Signature>>;
  for (const [name, own] of Object.entries({ initial, start, step })) func(own, `${place}.${name}`);
};

const disks: Check = (value, place) => {
  list(value, place);
  if ((value as readonly Plain[]).length === 0)
    throw new TypeError(`${place} is empty, so there would be no initial state`);
};

const messages: Check = (value, place) => {
  list(value, place);
  for (const [at, message] of (value as readonly Signature["message"][]).entries()) {
    each(anything)(message, `${place}[${at}]`);
    text(message.type, `${place}[${at}].type`);
    const fault = plainFault(message);
    if (fault !== null) throw new TypeError(`${place}[${at}] is not plain data: ${fault.path} is ${fault.found}`);
  }
};

const observer: Check = (value, place) => {
  each(anything)(value, place);
  func((value as Partial<Observer<Signature, Plain>>).observe, `${place}.observe`);
};

// oxlint-disable-next-line spread/arguments -- a few fixed words
const strength = oneOf(...STRENGTHS);

export const checkOptions: Check = fields<Cluster["options"]>({
  ...PROPERTY_CHECKS,
  nodes: each(fields<ClusterNode<Signature>>({ protocol, config: anything, disks })),
  prefix: list,
  network: fields<Network>({
    links: oneOf("reliable", "fair-loss", "arbitrary"),
    order: oneOf("none", "fifo"),
    duplication: budget,
    loss: budget,
    consumes: yesOrNo,
    cut: list,
  }),
  faults: fields<Faults>({
    crashStop: budget,
    crashRecovery: budget,
    mayCrash: list,
    duringFlush: yesOrNo,
    duringSend: yesOrNo,
    byzantine: list,
    partitions: budget,
  }),
  lies: messages,
  timeouts: (value, place) => (typeof value === "object" ? each(budget) : budget)(value, place),
  persistence: oneOf("synchronous", "asynchronous", "group-commit"),
  unwrittenMax: positive,
  fairness: fields<Fairness>({
    deliver: strength,
    persist: strength,
    request: strength,
    timeout: strength,
    heal: strength,
    restart: strength,
  }),
  synchrony: synchronyFields,
  clients: each(fields<Client<Signature>>({ to: list, requests: list })),
  observers: each(observer),
  nodeSteps: each(func),
  constraint: func,
  deadlock: oneOf("forbidden", "allowed"),
  symmetry: checkSymmetry,
});
