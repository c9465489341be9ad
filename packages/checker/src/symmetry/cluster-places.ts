/** The effect of exchanged names on a cluster's states. */

import type { NodeId, Signature } from "@quorate/core";
import type { Conditions } from "../cluster/budgets.ts";
import type { Client, Cluster, Envelope, Network } from "../cluster/cluster.ts";
import type { Local } from "../cluster/local.ts";
import type { ClusterSystem } from "../cluster/system.ts";
import type { Cursor } from "../engine/frontier.ts";
import type { ActionDescription } from "../engine/system.ts";
import type { Table } from "../engine/table.ts";
import { isEqual } from "../values/equal.ts";
import {
  renamedBudgets,
  renamedContents,
  renamedEnvelope,
  renamedLocal,
  renamedTimeLeft,
  renamedTitle,
} from "./cluster-records.ts";
import type { Symmetry } from "./declaration.ts";
import { Permutations } from "./permutations.ts";
import type { PlacedValue, Places } from "./places.ts";
import { byContent, hasOtherOrders, inOrder, renamed } from "./renaming.ts";
import type { Orders, Permutation } from "./renaming.ts";

export class ClusterPlaces implements Places {
  readonly permutations: Permutations;
  readonly sets: readonly string[];
  readonly slots: number;
  readonly #system: ClusterSystem;
  readonly #nodes: readonly string[];
  readonly #clients: readonly string[];
  readonly #sets: Orders;
  /** Those of sets, and that of effects that wait for a slow disk in the order in which the protocol named their receivers. */
  readonly #orders: Orders;

  /** @throws TypeError if the declaration does not fit the cluster */
  constructor(system: ClusterSystem, { interchangeable, sets = [] }: Symmetry) {
    const { clients = {}, persistence = "synchronous", faults = {}, network, synchrony, timeouts } = system.options;
    const { mayCrash = system.nodeNames, byzantine = [] } = faults;
    this.sets = sets;
    this.#system = system;
    this.slots = system.slots;
    this.#nodes = system.nodeNames;
    this.#clients = Object.keys(clients);
    this.#sets = new Map(sets.map((field) => [field, byContent] as const));
    this.#orders = persistence === "synchronous" ? this.#sets : new Map([...this.#sets, ["effects", byReceiver]]);
    for (const [kind, names] of [["node", this.#nodes] as const, ["client", this.#clients] as const]) {
      for (const list of interchangeable) assertOneKind(kind, names, list);
    }
    this.permutations = new Permutations(interchangeable, (names) => {
      const lengths = [synchrony?.timers ?? {}, synchrony?.timersAt ?? {}];
      const keepsFaults =
        keepsNodes(mayCrash, names) && keepsNodes(byzantine, names) && keepsCut(network?.cut ?? [], names);
      const keepsTimers = isEqual(renamed(lengths, names), lengths) && keepsBudgets(timeouts, names);
      return this.#keepsClients(clients, names) && keepsFaults && keepsTimers;
    });
  }

  table(place: number): Table<unknown> {
    return place === this.slots ? this.#system.outcomes.envelopes : this.#system.tableOf(place);
  }

  placeAfter(place: number, names: Permutation): number {
    const { clientAt, historyAt, linksAt } = this.#system;
    const nodes = this.#nodes;
    if (place < clientAt) return indexAfter(nodes, place, names);
    if (place < historyAt) return clientAt + indexAfter(this.#clients, place - clientAt, names);
    if (place < linksAt || place === this.slots) return place;
    const link = place - linksAt;
    const from = indexAfter(nodes, Math.floor(link / nodes.length), names);
    return linksAt + from * nodes.length + indexAfter(nodes, link % nodes.length, names);
  }

  renamed(place: number, value: unknown, names: Permutation): unknown {
    const { clientAt, conditionsAt } = this.#system;
    if (place < clientAt) return renamedLocal(value as Local, names);
    if (place < conditionsAt) return renamed(value, names);
    if (place === conditionsAt) return this.#conditionsAfter(value as Conditions, names);
    if (place === this.slots) return renamedEnvelope(value as Envelope<Signature>, names);
    return (value as readonly Envelope<Signature>[]).map((envelope) => renamedEnvelope(envelope, names));
  }

  #conditionsAfter(conditions: Conditions, names: Permutation): Conditions {
    const { left, side, timeLeft = null } = conditions;
    return {
      ...conditions,
      left: renamedBudgets(left, names),
      side: side === null ? null : this.#sideAfter(side, names),
      ...(timeLeft === null ? {} : { timeLeft: renamedTimeLeft(timeLeft, names) }),
    };
  }

  inOrder(place: number, value: unknown, isDeclared = false): unknown {
    return inOrder(value, this.#fieldOf(place), isDeclared ? this.#sets : this.#orders);
  }

  hasOtherOrders(place: number, value: unknown): boolean {
    return hasOtherOrders(value, this.#fieldOf(place), this.#orders);
  }

  /** A history is declared as a set by the name of its observer. */
  #fieldOf(place: number): string {
    const { historyAt, conditionsAt, observers } = this.#system;
    const isHistory = place >= historyAt && place < conditionsAt;
    return isHistory ? (observers[place - historyAt]?.name ?? "") : "";
  }

  intern(place: number, value: unknown): number {
    const { outcomes, linksAt } = this.#system;
    if (place === this.slots) return outcomes.envelope(value as Envelope<Signature>);
    if (place >= linksAt) for (const envelope of value as readonly Envelope<Signature>[]) outcomes.envelope(envelope);
    return this.table(place).intern(value);
  }

  subjectOf({ words, at }: Cursor, action: number, detail: number): PlacedValue | null {
    const { node, message } = this.#system.describeAction(action, detail).details;
    if (message !== undefined) return { place: this.slots, value: detail };
    if (typeof node !== "string") return null;
    const place = this.#nodes.indexOf(node);
    return { place, value: words[at + place] as number };
  }

  renamedAction({ name, details }: ActionDescription, names: Permutation): ActionDescription {
    const { side } = details;
    if (name !== "partition" || !Array.isArray(side)) {
      return { name: renamedTitle(name, names), details: renamedContents(details, names) };
    }
    return { name, details: { side: this.#sideAfter(side as readonly string[], names) } };
  }

  /** A side of a partition is named by the one with the first node, in the order of all nodes. */
  #sideAfter(side: readonly string[], names: Permutation): readonly string[] {
    const after = renamed(side, names);
    const hasFirst = after.includes(this.#nodes[0] ?? "");
    return this.#nodes.filter((node) => after.includes(node) === hasFirst);
  }

  /** Whether each client becomes one that makes the same requests to the same nodes. */
  #keepsClients(clients: { readonly [name: string]: Client<Signature> }, names: Permutation): boolean {
    return Object.entries(clients).every(([name, { to, requests }]) => {
      const other = clients[names.get(name) ?? name];
      if (other === undefined) return false;
      const nodes: readonly NodeId[] = renamed(to, names);
      const isSame = (one: unknown, another: unknown): boolean =>
        isEqual(inOrder(one, "", this.#orders), inOrder(another, "", this.#orders));
      return (
        nodes.length === other.to.length &&
        nodes.every((node) => other.to.includes(node)) &&
        isSame(renamed(requests, names), other.requests)
      );
    });
  }
}

/** Whether each of these nodes becomes one of them. */
function keepsNodes(nodes: readonly string[], names: Permutation): boolean {
  return nodes.every((node) => nodes.includes(names.get(node) ?? node));
}

/** Whether each cut link becomes a cut link. A link is cut in both directions, so the order in a pair means nothing. */
function keepsCut(cut: NonNullable<Network["cut"]>, names: Permutation): boolean {
  return cut.every((pair) => cut.some((other) => pair.every((node) => other.includes(names.get(node) ?? node))));
}

/** Whether each timer becomes one that may fire as often. A timer without a budget never fires, so no step would show it. */
function keepsBudgets(timeouts: Cluster["options"]["timeouts"], names: Permutation): boolean {
  if (typeof timeouts !== "object") return true;
  const budgets = new Map(Object.entries(timeouts));
  return [...names].every(([name, next]) => (budgets.get(name) ?? 0) === (budgets.get(next) ?? 0));
}

function indexAfter(all: readonly string[], index: number, names: Permutation): number {
  const name = all[index] ?? "";
  return all.indexOf(names.get(name) ?? name);
}

function assertOneKind(kind: string, all: readonly string[], list: readonly string[]): void {
  const one = list.find((name) => all.includes(name));
  const other = list.find((name) => !all.includes(name));
  if (one === undefined || other === undefined) return;
  throw new TypeError(`symmetry declares ${one} and ${other} as interchangeable, but only ${one} is a ${kind}`);
}

/** Keeps the order of effects for the same receiver, and of those without one. */
function byReceiver(a: unknown, b: unknown): number {
  const [one, other] = [receiverOf(a), receiverOf(b)];
  return one === other ? 0 : one < other ? -1 : 1;
}

function receiverOf(effect: unknown): string {
  const { to } = effect as { readonly to?: unknown };
  return typeof to === "string" ? to : "";
}
