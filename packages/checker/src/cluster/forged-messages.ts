/**
 * The messages that byzantine nodes may send, and that a network with arbitrary links may bring.
 *
 * A liar can send anything, but a model needs a finite choice that knows the protocol. So it is made from the messages that the
 * nodes send in the same model without faults, and from the spec's `lies`: of those with the same type and fields, each may have every
 * value that the field has in any of them. A leader that tells one node x can thus tell another one y, in any of the terms that occur.
 */

import { nodeId } from "@quorate/core";
import type { NodeId, Plain, Signature } from "@quorate/core";
import { encode } from "../values/encode.ts";
import { Hasher } from "../values/hash.ts";
import { Turns, watchdogFor } from "../watchdog.ts";
import type { Watchdog } from "../watchdog.ts";
import { liarsOf } from "./cluster.ts";
import type { Cluster, Envelope } from "./cluster.ts";
import { expansions } from "./first-states.ts";
import { ClusterSystem } from "./system.ts";
import { sentIn } from "./unforged.ts";

type Message = Signature["message"];

/** With more messages, hardly any model could be explored. */
const MESSAGES_MAX = 10_000;

/** So many states are expanded to find out what correct nodes send, or fewer if they are large. */
const EXPANDED_MAX = 3_000;

/** Shorter turns cost time, see `returnsWithin`. */
const TURN_MILLISECONDS = 200;

/**
 * All messages that may be forged in a cluster, each with the name that it pretends to come from and its receiver.
 *
 * @throws TypeError if there are too many, or if a function does not return
 */
export function forgedMessages(
  cluster: Cluster,
  watchdog: Watchdog = watchdogFor(),
  expandedMax: number = EXPANDED_MAX,
): readonly Envelope<Signature>[] {
  const turns = forgedInTurns(cluster, watchdog, expandedMax);
  for (;;) {
    const { done, value } = turns.next();
    if (done === true) return value;
  }
}

/**
 * As `forgedMessages`, for a caller that may stop early: it yields a few times a second.
 *
 * @param onCut called if states were left, in which nodes may send other messages
 */
export function* forgedInTurns(
  { options, forged }: Cluster,
  watchdog: Watchdog = watchdogFor(),
  expandedMax: number = EXPANDED_MAX,
  onCut: () => void = () => {},
): Generator<void, readonly Envelope<Signature>[]> {
  if (forged !== undefined) return forged;
  const liars = liarsOf(options);
  if (liars.length === 0) return [];
  const { byzantine = [] } = options.faults ?? {};
  const nodes = Object.keys(options.nodes).map(nodeId);
  const byVariant: (readonly Envelope<Signature>[])[] = [];
  for (const variant of variantsOf(options)) {
    byVariant.push(yield* sentWithoutFaults(variant, watchdog, expandedMax, onCut));
  }
  const sent = byVariant.flat();
  const { lies = [] } = options;
  const all = recombined([...sent.map(({ message }) => message), ...lies]);
  const messagesOn = (from: NodeId, to: NodeId): readonly Message[] => {
    if (from !== to)
      return options.network?.cut?.some((pair) => pair.includes(from) && pair.includes(to)) === true ? [] : all;
    // Most nodes have no link to themselves. But one may use it only after a fault, for a message among the lies.
    return sent.some((envelope) => envelope.from === from && envelope.to === to) ? all : recombined(lies);
  };
  return liars.flatMap((from) =>
    nodes
      .filter((to) => !byzantine.includes(to))
      .flatMap((to) => messagesOn(from, to).map((message) => ({ from, to, message }))),
  );
}

/**
 * The cluster, and before it simpler ones. In so few states those have more messages, but some messages are only sent if timers don't
 * begin together, if a disk lags, or if a constraint on messages lets a run go on.
 */
function variantsOf(options: Cluster["options"]): readonly Cluster["options"][] {
  const { synchrony, network, persistence = "synchronous" } = options;
  const simple: Cluster["options"] = {
    ...options,
    persistence: "synchronous",
    network: { ...network, consumes: false },
  };
  const isInStep = synchrony === undefined || (synchrony.phases === "equal" && synchrony.simultaneous !== true);
  return [
    ...(isInStep ? [] : [{ ...simple, synchrony: { ...synchrony, phases: "equal" as const, simultaneous: false } }]),
    ...(persistence === "synchronous" && network?.consumes !== true ? [] : [simple]),
    options,
  ];
}

/** The messages that the nodes of a cluster send if all of them are correct, also over cut links. Each is in the list once. */
function* sentWithoutFaults(
  { network, ...options }: Cluster["options"],
  watchdog: Watchdog,
  expandedMax: number,
  onCut: () => void,
): Generator<void, readonly Envelope<Signature>[]> {
  const { nodes, clients = {}, observers = {}, timeouts = "unlimited", synchrony, constraint } = options;
  const { persistence = "synchronous" } = options;
  const { order = "none", cut = [], consumes = false } = network ?? {};
  const isBounded = constraint === undefined ? {} : { constraint };
  const isTimed = synchrony === undefined ? {} : { synchrony };
  const system = new ClusterSystem(
    {
      kind: "cluster",
      options: {
        nodes,
        clients,
        observers,
        timeouts,
        persistence,
        network: { order, cut, consumes },
        ...isBounded,
        ...isTimed,
      },
    },
    new Hasher(0),
  );
  const turns = new Turns(expansions(system, expandedMax, onCut), TURN_MILLISECONDS);
  while (!turns.isDone) {
    const late = watchdog(() => turns.take());
    if (late !== null) throw new TypeError(late);
    if (!turns.isDone) yield;
  }
  return [...new Map(system.outcomes.events.flatMap(sentIn).map((sent) => [encode(sent), sent] as const)).values()];
}

/** All messages with fields of the given ones. @throws TypeError if there are too many */
function recombined(messages: readonly Message[]): readonly Message[] {
  const forms = new Map<string, readonly Message[]>();
  for (const message of new Map(messages.map((one) => [encode(one), one])).values()) {
    const form = encode([message.type, ...Object.keys(message).sort()]);
    forms.set(form, [...(forms.get(form) ?? []), message]);
  }
  const choices = [...forms.values()].map((alike) => ({ alike, fields: valuesByField(alike) }));
  const count = choices.reduce(
    (sum, { fields }) => sum + fields.reduce((all, [, values]) => all * values.length, 1),
    0,
  );
  if (count > MESSAGES_MAX) {
    throw new TypeError(
      `${count.toLocaleString("en-US")} different messages could be forged, and ${MESSAGES_MAX.toLocaleString("en-US")} is the limit. ` +
        "They combine the fields of the lies and of what the nodes send without faults: allow fewer lies, timeouts or requests, or add a constraint",
    );
  }
  return choices.flatMap(({ alike, fields }) =>
    fields.reduce<readonly Message[]>(
      (partial, [field, values]) =>
        partial.flatMap((message) => values.map((value) => Object.assign({}, message, { [field]: value }))),
      alike.slice(0, 1),
    ),
  );
}

/** The values of each field in messages with the same fields, each once. */
function valuesByField(messages: readonly Message[]): readonly (readonly [field: string, values: readonly Plain[]])[] {
  return Object.keys(messages[0] ?? {}).map((field) => {
    const values = messages.map((message) => Object.entries(message).find(([name]) => name === field)?.[1] ?? null);
    return [field, [...new Map(values.map((value) => [encode(value), value])).values()]];
  });
}
