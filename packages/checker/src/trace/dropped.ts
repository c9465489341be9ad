/**
 * A synchronous cluster drops a message whose receiver has crashed. The action is a delivery, for fairness and in saved traces,
 * so only the receiver's status tells the two apart.
 */

import type { ActionDescription, StateDescription } from "../engine/system.ts";
import { isRecord } from "./show.ts";

/**
 * Why a delivery loses its message, such as `lost: n1 is down`; empty for all other steps.
 *
 * @param before the state in which the action happens
 */
export function dropText({ name, details: { to } }: ActionDescription, before: StateDescription | null): string {
  const nodes = before?.["nodes"];
  if (!name.startsWith("deliver ") || typeof to !== "string" || !isRecord(nodes)) return "";
  const receiver = nodes[to];
  const status = isRecord(receiver) && "disk" in receiver ? receiver["status"] : undefined;
  return status === "down" || status === "stopped" ? `lost: ${to} is ${status}` : "";
}
