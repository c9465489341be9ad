/** The steps of a cluster before its initial state: all nodes start, and then the prefix is played. */

import type { Plain, Signature } from "@quorate/core";
import { didYouMean } from "@quorate/core/words";
import { SubjectError } from "../subject-error.ts";
import { isEqual } from "../values/equal.ts";
import { callTwice, internResult, SpecError } from "../values/purity.ts";
import type { Happening, Local } from "./local.ts";
import { NEXT, NOTHING_HAPPENS, RECORD, SENDS_FROM, SENDS_TO } from "./outcomes.ts";
import type { MessageFilter, PrefixStep } from "./prefix.ts";
import type { ClusterSystem } from "./system.ts";

type Selected = "all" | MessageFilter<Signature>;

/** One step of a prefix has at most so many deliveries, and a node so many writes in a row. */
const EVENTS_MAX = 1_000;
/** An error lists at most so many messages. */
const SHOWN_MAX = 12;

/** A single run, in ids. Unlike a state of the search, it knows in which order all messages were sent. */
export class FirstSteps {
  /** By node. */
  readonly locals: number[];
  histories: number;
  /** Oldest first. */
  inFlight: number[] = [];
  readonly #system: ClusterSystem;
  readonly #beforeStart: readonly number[];
  /** The current step, for errors. */
  #place = "prefix";
  #onState: (when: string, isStep?: boolean) => void = () => {};

  /** @param locals those before the start, with the disks */
  constructor(system: ClusterSystem, locals: readonly number[], histories: number) {
    this.#system = system;
    this.#beforeStart = locals;
    this.locals = [...locals];
    this.histories = histories;
  }

  /**
   * @param onState called before the first step of the prefix, and after each of its events. `isStep` tells whether a search
   * would have a transition to that state
   * @throws SubjectError if a step of the prefix can't happen
   */
  play(onState?: (when: string, isStep: boolean) => void): void {
    const { prefix = [] } = this.#system.options;
    for (const node of this.locals.keys()) this.#happen(node, { type: "start", isFirst: true });
    if (prefix.length === 0) return;
    this.#onState = (when, isStep = true) => onState?.(when + this.#disksText(), isStep);
    this.#onState("before prefix[0]", false);
    this.#flush();
    for (const [index, step] of prefix.entries()) {
      this.#place = `prefix[${index}]`;
      try {
        this.#take(step);
        this.#flush();
      } catch (error) {
        // No trace shows how the function got its input.
        if (error instanceof SpecError) error.message += `\n  in ${this.#place}${this.#disksText()}`;
        throw error;
      }
    }
  }

  #take(step: PrefixStep<Signature>): void {
    if ("deliver" in step) {
      this.#deliver(step.deliver, step.until);
    } else if ("lose" in step) {
      this.#lose(step.lose);
    } else if ("stop" in step) {
      this.#happen(this.#running(step.stop), { type: "stop" });
    } else if ("restart" in step) {
      const node = this.#running(step.restart);
      this.#happen(node, { type: "crash" });
      this.#happen(node, { type: "start", isFirst: false });
    } else if ("request" in step) {
      this.#happen(this.#running(step.node), { type: "request", request: step.request });
    } else {
      this.#fire(step.node, step.timeout);
    }
  }

  #lose(selected: Selected): void {
    const kept = this.inFlight.filter((envelope) => !this.#selects("lose", selected, envelope));
    if (selected !== "all" && kept.length === this.inFlight.length)
      this.#fail(`lose selects no message. ${this.#inFlightText()}`);
    // One at a time, as in a search.
    for (const lost of this.inFlight.filter((envelope) => !kept.includes(envelope))) {
      this.inFlight.splice(this.inFlight.indexOf(lost), 1);
      this.#onState(`in ${this.#place}`);
    }
  }

  #fire(name: string, timer: string): void {
    const node = this.#running(name);
    const local = this.#local(node);
    const timers = local.status === "up" ? local.timers : [];
    if (!timers.includes(timer)) {
      const others = timers.length === 0 ? "It has none" : `It has ${timers.join(", ")}`;
      this.#fail(`${name} has no running timer ${timer}.${didYouMean(timer, timers)} ${others}`);
    }
    this.#happen(node, { type: "timeout", timer });
  }

  #deliver(selected: Selected, until: MessageFilter<Signature> | undefined): void {
    const { outcomes } = this.#system;
    for (let count = 0; count <= EVENTS_MAX; count++) {
      const at = this.inFlight.findIndex(
        (id, index) => this.#canArrive(id, index) && this.#selects("deliver", selected, id),
      );
      const envelope = this.inFlight[at];
      if (envelope === undefined) {
        if (count === 0) this.#fail(`deliver selects no message that can arrive. ${this.#inFlightText()}`);
        if (until !== undefined) this.#fail(`until selects none of the delivered messages. ${this.#inFlightText()}`);
        return;
      }
      if (until !== undefined && this.#selects("until", until, envelope)) return;
      this.inFlight.splice(at, 1);
      const node = outcomes.receivers[envelope] as number;
      this.#apply(node, outcomes.beforeSearch(node, this.locals[node] as number, envelope));
      this.#flush();
    }
    this.#fail(
      `the nodes still answer each other after ${EVENTS_MAX} messages. Select fewer, or end the step with until`,
    );
  }

  /** Whether its receiver runs, and no message is before it on a link that keeps the order. */
  #canArrive(envelope: number, index: number): boolean {
    const { outcomes, links } = this.#system;
    if (this.#local(outcomes.receivers[envelope] as number).status !== "up") return false;
    return (
      links === null || this.inFlight.findIndex((other) => links.linkOf(other) === links.linkOf(envelope)) === index
    );
  }

  #selects(field: string, selected: Selected, envelope: number): boolean {
    if (selected === "all") return true;
    const sent = this.#system.outcomes.envelopes.value(envelope);
    return callTwice(`${this.#place}.${field}`, [sent], selected, { check: checkAnswer });
  }

  /** Writes all unwritten steps to the disks. */
  #flush(): void {
    for (const [node, name] of this.#system.nodeNames.entries()) {
      for (let count = 0; isBehind(this.#local(node)); count++) {
        if (count === EVENTS_MAX) this.#fail(`${name} still has more to write after ${EVENTS_MAX} writes`);
        this.#happen(node, { type: "persist", steps: 1 });
      }
    }
  }

  #happen(node: number, happening: Happening): void {
    const { outcomes } = this.#system;
    const id = internResult(this.#place, [], outcomes.happenings, happening);
    this.#apply(node, outcomes.beforeSearch(node, this.locals[node] as number, ~id));
  }

  #apply(node: number, outcome: number): void {
    if (outcome > NOTHING_HAPPENS) this.#change(node, outcome);
    this.#onState(`in ${this.#place}`, outcome > NOTHING_HAPPENS || this.#system.options.network?.consumes === true);
  }

  #change(node: number, outcome: number): void {
    const { records, sends } = this.#system.outcomes;
    const record = outcome * RECORD;
    this.locals[node] = records[record + NEXT] as number;
    this.inFlight = this.inFlight.concat(sends.slice(records[record + SENDS_FROM], records[record + SENDS_TO]));
    this.histories = this.#system.histories.after(this.histories, outcome);
  }

  /** The index of a node that has to be up. */
  #running(name: string): number {
    const node = this.#system.outcomes.nodeIndex(name);
    if (this.#local(node).status !== "up") this.#fail(`${name} has stopped`);
    return node;
  }

  #local(node: number): Local {
    return this.#system.tableOf(node).value(this.locals[node] as number) as Local;
  }

  #inFlightText(): string {
    const texts = this.inFlight.slice(0, SHOWN_MAX).map((envelope) => {
      const { from, to, message } = this.#system.outcomes.envelopes.value(envelope);
      const isUp = this.#local(this.#system.outcomes.nodeIndex(to)).status === "up";
      return `${message.type} ${from} -> ${to}${isUp ? "" : " (stopped)"}`;
    });
    const more = this.inFlight.length - texts.length;
    return texts.length === 0
      ? "None is in flight"
      : `In flight: ${texts.join(", ")}${more > 0 ? `, and ${more} more` : ""}`;
  }

  /** Names the disk that each node began with, if it has several. */
  #disksText(): string {
    const texts = Object.entries(this.#system.options.nodes).flatMap(([name, { disks = [] }], node) => {
      const { disk } = this.#system.tableOf(node).value(this.#beforeStart[node] as number) as { readonly disk: Plain };
      return disks.length > 1 ? [`disks[${disks.findIndex((other) => isEqual(other, disk))}] of ${name}`] : [];
    });
    return texts.length === 0 ? "" : ` with ${texts.join(" and ")}`;
  }

  #fail(reason: string): never {
    throw new SubjectError(`${this.#place} can't happen${this.#disksText()}: ${reason}`, true);
  }
}

function isBehind(local: Local): boolean {
  return local.status === "up" && local.behind !== null;
}

function checkAnswer(answer: unknown): void {
  if (typeof answer !== "boolean") throw new TypeError("it should return true or false");
}
