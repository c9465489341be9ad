/**
 * Primary order, which Zab adds to total order: Junqueira, Reed and Serafini, "Zab: High-performance broadcast for primary-backup
 * systems" (2011). If a leader broadcasts x before y, no node delivers y without x before it. So the later command may depend on
 * the earlier one.
 */

import { encode, isEqual } from "@quorate/checker";
import type { Observer } from "@quorate/checker";
import type { Log, Plain, Signature, Tagged } from "@quorate/core";
import { entriesOf } from "./log-view.ts";
import type { LogView } from "./log-view.ts";
import type { WithTotalOrder } from "./total-order.ts";

/** The commands that each leader has accepted from clients, in this order, by its term. */
export type PrimaryHistory = { readonly [term: string]: readonly Plain[] };

/** Observes broadcasts at leaders. The commands of a model must differ from each other. */
export function primaryObserver<S extends Signature, E extends Plain>(
  view: LogView<S, E>,
): Observer<S, PrimaryHistory> {
  return {
    initial: {},
    observe(history, event) {
      if (event.type !== "input" || event.input.type !== "request" || !view.isLeader(event.state)) return history;
      if (event.effects.some((effect) => effect.type === "output" && effect.output.type === "refused")) return history;
      const commands = commandsIn(event.input.request);
      if (commands.length === 0) return history;
      // A refusal waits behind unwritten steps, so only the log shows it then.
      if (!isEqual(event.disk, event.state.durable) && !isLogged(view.log(event.state.durable), commands))
        return history;
      const term = view.term(event.state.durable);
      return { ...history, [term]: [...(history[term] ?? []), ...commands] };
    },
  };
}

/** Whether one of the commands is in the log, wherever the protocol's entries have it. */
function isLogged(log: Log<Plain>, commands: readonly Plain[]): boolean {
  return entriesOf(log).some(({ entry }) => commands.some((command) => encode(entry).includes(encode(command))));
}

/** In this interface, the type identifies a broadcast. */
function commandsIn(request: Tagged): readonly Plain[] {
  const commands: Plain | undefined = request.type === "broadcast" && "commands" in request ? request.commands : [];
  return Array.isArray(commands) ? (commands as readonly Plain[]) : [];
}

export function primaryOrder({
  history,
}: WithTotalOrder & { readonly history: { readonly primaries: PrimaryHistory } }): boolean {
  const { order } = history.totalOrder;
  return Object.values(history.primaries).every((commands) => {
    const indexes = commands.map((command) => order.find((of) => isEqual(of.command, command))?.index ?? Infinity);
    return indexes.every((index, at) => at === 0 || index === Infinity || (indexes[at - 1] ?? 0) < index);
  });
}
