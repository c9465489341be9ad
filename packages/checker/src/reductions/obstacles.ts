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
  if (options.faults?.duringSend === true) return "a crash may lose messages";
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

/** Why all states must be expanded; null if covered ones need not be. A run only ends where nothing is left to happen. */
export function reasonAgainstCovering({ quiescent: [claim], deadlock }: ClusterSystem): string | null {
  if (claim !== undefined) return `${claim.name} is about the ends of runs`;
  return deadlock === "forbidden" ? "deadlocks are forbidden" : null;
}

/** Why no observer may be paused, or null. A step that changes only a history shows that a state is not quiescent. */
export function reasonAgainstPausing({ observers, quiescent: [claim] }: ClusterSystem): string | null {
  return claim === undefined || observers.length === 0 ? null : `${claim.name} is about the ends of runs`;
}

/** Why equivalent local states can't count as one, or null. */
export function reasonAgainstMerging(system: ClusterSystem): string | null {
  const [claim] = system.step;
  if (claim !== undefined) return `${claim.name} is about whole transitions`;
  if ((system.options.persistence ?? "synchronous") !== "synchronous") return "effects may wait for the disk";
  return reasonAgainstCovering(system);
}
