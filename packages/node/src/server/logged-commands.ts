/** The values in the log: commands with their origin, for the store behind its sessions. */

import { isRecord } from "@quorate/core";
import type { Plain, StateMachine } from "@quorate/core";
import type { StoreCommand } from "../store/types.ts";
import { addressed, commandIn } from "./command-origin.ts";
import type { Addressed, AddressedMachine } from "./command-origin.ts";
import { once } from "./session-machine.ts";
import type { Once } from "./session-machine.ts";

export type AddressedStore = AddressedMachine<Once>;

export const machine: StateMachine<AddressedStore> = addressed(once);

/** The store's command in a delivered value. Null for a put: most are, and checking one takes about as long as applying it. */
export function otherThanPut(delivered: Plain): Addressed<StoreCommand> | null {
  const [command] = commandIn(delivered);
  if (command === undefined || (isRecord(command) && command["type"] === "put")) return null;
  if (!machine.isCommand(delivered) || delivered.command.type === "sessionOpen") return null;
  const { origin, number, command: of } = delivered;
  return { origin, number, command: of.type === "sessionRequest" ? of.command : of };
}
