/** The members according to all committed commands. This member may not have applied all of them yet. */

import { isRecord } from "@quorate/core";
import type { Deliver, Plain } from "@quorate/core";
import { membersOf, storeMachine } from "../store/index.ts";
import type { StoreState } from "../store/state.ts";
import type { Member, StoreCommand } from "../store/types.ts";
import { commandIn } from "./command-origin.ts";

type Ahead = { readonly index: number; readonly command: StoreCommand };

export class CommittedMembers {
  /** Committed commands that change the members, and were not applied at the last check. */
  #ahead: readonly Ahead[] = [];
  /** The index up to which the log was searched. */
  #through = 0;

  /** `store` includes everything up to the index `applied`. `deliveries` returns the commands after one index up to another. */
  of(
    store: StoreState,
    applied: number,
    committed: number,
    deliveries: (after: number, through: number) => readonly Deliver[],
  ): readonly Member[] {
    const ahead = this.#ahead.filter(({ index }) => index > applied);
    const from = Math.max(this.#through, applied);
    if (committed > from) {
      for (const { index, command: delivered } of deliveries(from, committed)) {
        const [command] = commandIn(delivered);
        if (command !== undefined && changesMembers(command)) ahead.push({ index, command });
      }
      this.#through = committed;
    }
    this.#ahead = ahead;
    return membersOf(ahead.reduce((last, { index, command }) => storeMachine.apply(last, command, index).state, store));
  }
}

export function addsOrRemoves({ command: delivered }: Deliver): boolean {
  return commandIn(delivered).some(
    (of) => changesMembers(of) && (of.type === "memberAdd" || of.type === "memberRemove"),
  );
}

/** There may be many other commands, and checking one completely takes as long as applying it. */
function changesMembers(command: Plain): command is StoreCommand {
  if (!isRecord(command) || typeof command["type"] !== "string") return false;
  return command["type"].startsWith("member") && storeMachine.isCommand(command);
}
