/** The actions of a cluster: `deliver accept`, `timeout retry`, `crash` and so on, numbered in the order of their first use. */

import { IdMap } from "../engine/id-map.ts";
import { ABSENT } from "../engine/pair-map.ts";
import type { ActionDescription } from "../engine/system.ts";
import type { Outcomes } from "./outcomes.ts";
import type { Sides } from "./sides.ts";

/** The events of a message other than its delivery; a forged one arrives although no node has sent it. For `unsend`, see unsent.ts. */
type Fate = "lose" | "unsend" | "duplicate" | "forge";

/** Timeouts and faults, by the first word of their names: a budget may limit them, and faults need never happen. */
const BUDGETED: ReadonlySet<string> = new Set([
  "timeout",
  "lose",
  "unsend",
  "duplicate",
  "forge",
  "crash",
  "stop",
  "partition",
]);

/** The names for descriptions. */
interface Cast {
  readonly nodes: readonly string[];
  readonly clients: readonly string[];
  readonly sides: Sides;
}

export class ClusterActions {
  /** By number. */
  readonly names: string[] = [];
  /** By number: whether it uses up a budget. */
  readonly #budgeted: boolean[] = [];
  readonly #ids = new Map<string, number>();
  readonly #outcomes: Outcomes;
  readonly #cast: Cast;
  /** Message to action: its delivery, and by fate its loss or duplication. */
  readonly #deliveries = new IdMap();
  readonly #fates: { readonly [F in Fate]: IdMap } = {
    lose: new IdMap(),
    unsend: new IdMap(),
    duplicate: new IdMap(),
    forge: new IdMap(),
  };
  readonly #requests = new IdMap();

  constructor(outcomes: Outcomes, cast: Cast) {
    this.#outcomes = outcomes;
    this.#cast = cast;
  }

  /** The number of the action `name`. */
  named(name: string): number {
    const known = this.#ids.get(name);
    if (known !== undefined) return known;
    const id = this.names.push(name) - 1;
    this.#ids.set(name, id);
    this.#budgeted.push(BUDGETED.has(name.split(" ", 1).join()));
    return id;
  }

  /** Whether an action uses up a budget, as timeouts and faults do. */
  isBudgeted(action: number): boolean {
    return this.#budgeted[action] === true;
  }

  /**
   * Also lists actions that never happen, so that the report shows them with a count of 0: delivery of messages that change
   * nothing wherever they arrive, and timers that were set and never fired.
   */
  meetAll(): void {
    for (let envelope = 0; envelope < this.#outcomes.envelopes.size; envelope++) this.delivery(envelope);
    for (const locals of this.#outcomes.locals) {
      for (let local = 0; local < locals.size; local++) {
        const state = locals.value(local);
        if (state.status === "up") for (const timer of state.timers) this.named(`timeout ${timer}`);
      }
    }
  }

  /** The action that delivers a message, by its type. */
  delivery(envelope: number): number {
    const known = this.#deliveries.get(envelope);
    return known === ABSENT ? this.#meet(this.#deliveries, "deliver", envelope) : known;
  }

  /** The same if it was needed before, and otherwise ABSENT. */
  knownDelivery(envelope: number): number {
    return this.#deliveries.get(envelope);
  }

  /** The action that loses, takes back, duplicates or forges a message, by its type. */
  message(fate: Fate, envelope: number): number {
    const known = this.#fates[fate].get(envelope);
    return known === ABSENT ? this.#meet(this.#fates[fate], fate, envelope) : known;
  }

  #meet(actions: IdMap, what: string, envelope: number): number {
    const action = this.named(`${what} ${this.#outcomes.envelopes.value(envelope).message.type}`);
    actions.set(envelope, action);
    return action;
  }

  /** The action of a client's request, by its type. */
  request(request: number): number {
    const known = this.#requests.get(request);
    if (known !== ABSENT) return known;
    const happening = this.#outcomes.happenings.value(request);
    const action = this.named(happening.type === "request" ? `request ${happening.request.type}` : happening.type);
    this.#requests.set(request, action);
    return action;
  }

  /** The detail of a happening at a node: both in one number. */
  detailOf(happening: number, node: number): number {
    return happening * this.#cast.nodes.length + node;
  }

  /** The detail of a client's request to a node. */
  detailOfRequest(request: number, node: number, client: number): number {
    return this.detailOf(request, node) * this.#cast.clients.length + client;
  }

  /** The subject of a transition, beside its action: the message, the node, or the client. */
  ownerOf(action: number, detail: number): number {
    const { nodes, clients } = this.#cast;
    switch ((this.names[action] ?? "").split(" ", 1).join()) {
      case "deliver":
        return detail;
      case "request":
        return detail % clients.length;
      case "heal":
        return 0;
      default:
        return detail % nodes.length;
    }
  }

  describe(action: number, detail: number): ActionDescription {
    const { nodes, clients, sides } = this.#cast;
    const name = this.names[action] ?? "start";
    switch (name.split(" ", 1).join()) {
      case "deliver":
      case "duplicate":
      case "forge":
      case "lose":
      case "unsend":
        return { name, details: { ...this.#outcomes.envelopes.value(detail) } };
      case "partition":
        return { name, details: { side: sides.at(detail) } };
      case "heal":
      case "start":
      case "synchronise":
        return { name, details: {} };
      case "request": {
        const client = clients[detail % clients.length] ?? "";
        const asked = Math.floor(detail / clients.length);
        const happening = this.#outcomes.happenings.value(Math.floor(asked / nodes.length));
        const node = nodes[asked % nodes.length] ?? "";
        return { name, details: { client, node, request: happening.type === "request" ? happening.request : null } };
      }
      case "persist": {
        const happening = this.#outcomes.happenings.value(Math.floor(detail / nodes.length));
        const node = nodes[detail % nodes.length] ?? "";
        const isOfSeveral = happening.type === "persist" && happening.steps > 1;
        return { name, details: isOfSeveral ? { node, steps: happening.steps } : { node } };
      }
      case "crash":
      case "stop": {
        const happening = this.#outcomes.happenings.value(Math.floor(detail / nodes.length));
        const node = nodes[detail % nodes.length] ?? "";
        return { name, details: "written" in happening ? { node, written: happening.written } : { node } };
      }
      default:
        return { name, details: { node: nodes[detail % nodes.length] ?? "" } };
    }
  }
}
