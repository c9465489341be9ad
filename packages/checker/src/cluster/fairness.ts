import { TaskTable } from "../liveness/tasks.ts";
import type { DueTimeouts, NamedTask } from "../liveness/tasks.ts";
import type { ClusterActions } from "./actions.ts";
import { deliveryOf } from "./cluster.ts";
import type { Cluster, Fairness } from "./cluster.ts";

/**
 * Messages arrive, disks catch up, clients ask and timers fire. Partitions and crashes may last for ever: they are faults, and
 * no protocol may rely on their end.
 */
const DEFAULTS: Required<Omit<Fairness, "deliver">> = {
  persist: "weak",
  request: "weak",
  timeout: "weak",
  heal: "none",
  restart: "none",
};

function isOwable(event: string, defaults: Required<Fairness>): event is keyof Fairness {
  return Object.hasOwn(defaults, event);
}

/**
 * The tasks of a cluster: each message's delivery, each timer of each node, and so on. Faults belong to none.
 *
 * @param takesTime see `SynchronousPhase.takesTime`
 * @param due see `SynchronousPhase.dueTimeouts`
 * @param isOptional see `SynchronousPhase.isOptional`
 */
export function clusterTasks(
  options: Cluster["options"],
  actions: ClusterActions,
  takesTime: () => boolean = () => false,
  due: DueTimeouts | null = null,
  isOptional: () => boolean = () => false,
): TaskTable {
  const { fairness = {} } = options;
  const defaults = { ...DEFAULTS, deliver: deliveryOf(options) };
  const find = (action: number, detail: number): NamedTask => {
    const name = actions.names[action] ?? "";
    const event = name.split(" ", 1).join();
    if (event === "synchronise") return { name: event, strength: "weak" };
    if (!isOwable(event, defaults)) return { name, strength: "none" };
    // A client's requests follow one another, so they are one task, whatever their types; timers are told apart by name.
    const what = event === "timeout" ? name : event;
    return { name: `${what} ${actions.ownerOf(action, detail)}`, strength: fairness[event] ?? defaults[event] };
  };
  const hasRaces = fairness.timeout === "strong" && options.synchrony !== undefined;
  // If timers need not fire, time need not pass.
  return new TaskTable(find, () => fairness.timeout !== "none" && takesTime(), hasRaces ? due : null, isOptional);
}
