import type { Cluster } from "../cluster/cluster.ts";
import { networkOf } from "../cluster/cluster.ts";
import { ClusterSystem } from "../cluster/system.ts";
import type { System } from "../engine/system.ts";

/** Why dead messages must stay in the network; null if they may leave it. */
export function reasonAgainstPruning(system: System): string | null {
  const [run] = system.runs;
  if (run !== undefined) return `${run.name} is about whole runs`;
  if (!(system instanceof ClusterSystem)) return "a model has no network";
  if (system.hasForgeries) return "messages may be forged";
  const options: Cluster["options"] = system.options;
  const { order, loss, duplication, consumes } = networkOf(options);
  if (order === "fifo") return "links keep the order of messages";
  if (consumes === true) return "with network.consumes, each of them is delivered";
  if (system.quiescent.length > 0 && duplication === "unlimited") {
    return "with unlimited duplication, a state may be quiescent because of them";
  }
  // A `step` property may read messages, which shows only once it is evaluated.
  if (system.step.length > 0 && loss !== 0) return "their loss may be the only step that a property is about";
  if (system.deadlock === "forbidden" && loss !== 0) return "a state in which only they can be lost is not a deadlock";
  return null;
}
