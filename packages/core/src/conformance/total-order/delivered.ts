/**
 * The property `deliveredStays`: a command that a node has delivered stays in its log until a snapshot replaces it, also after a restart
 * that loses the commit index. A running node relies on this, since it keeps the applied state on its disk.
 */

import { entryAt, lastIndex } from "../../log/index.ts";
import type { Log } from "../../log/index.ts";
import type { Plain } from "../../plain/plain.ts";
import { isSame } from "../../plain/same.ts";
import type { NodeId, Signature } from "../../protocol.ts";
import { isTotalOrderOutput } from "../../total-order/index.ts";
import type { NodeOutput } from "../cluster.ts";
import { demand } from "./subject.ts";

export class Delivered<S extends Signature> {
  /** The commands of all lives, by node and index. */
  readonly #commands = new Map<NodeId, Map<number, Plain>>();
  #heard = 0;

  /** Called with each new log of a node, and all outputs that have left so far. */
  onLog(id: NodeId, log: Log<Plain>, outputs: readonly NodeOutput<S>[]): void {
    this.#hear(outputs);
    for (const [index, command] of this.#commands.get(id) ?? []) {
      const isKept = index <= log.before || (index <= lastIndex(log) && hasCommand(entryAt(log, index), command));
      demand(isKept, "deliveredStays", `${id} no longer has the command that it has delivered at ${index}`);
    }
  }

  #hear(outputs: readonly NodeOutput<S>[]): void {
    for (const { node, output } of outputs.slice(this.#heard)) {
      if (!isTotalOrderOutput(output) || output.type !== "deliver") continue;
      const commands = this.#commands.get(node) ?? new Map<number, Plain>();
      this.#commands.set(node, commands.set(output.index, output.command));
    }
    this.#heard = outputs.length;
  }
}

/** The rest of an entry may change: Multi-Paxos proposes a chosen command again, at another ballot. */
function hasCommand(entry: Plain, command: Plain): boolean {
  return typeof entry === "object" && entry !== null && "command" in entry && isSame(entry["command"], command);
}
