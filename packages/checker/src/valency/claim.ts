import type { Plain } from "@quorate/core";
import type { Cluster } from "../cluster/cluster.ts";
import type { Model } from "../model/model.ts";
import { fields, func, text } from "../options.ts";
import type { Check } from "../options.ts";

/**
 * Whether a consensus protocol can stay undecided for ever: Fischer, Lynch and Paterson, "Impossibility of Distributed Consensus
 * with One Faulty Process" (1985). It can if some initial state is bivalent, which means that two decisions can still be reached
 * from it (Lemma 2), and if each event can happen so that a bivalent state follows (Lemma 3). Where it can't, the silence of a
 * single process keeps all others from deciding.
 */
export interface Valency<View> {
  /** All values that processes have decided so far. */
  readonly decisions: (state: View) => readonly Plain[];
  /** For models: the parameter of each action that names the process that takes the step. */
  readonly process?: string;
}

const checkFields = fields<Valency<never>>({ decisions: func, process: text });

export const checkValency: Check = (value, place) => {
  checkFields(value, place);
  func((value as Partial<Valency<never>>).decisions, `${place}.decisions`);
};

/** @throws TypeError if properties of valency don't fit the cluster */
export function checkValencyOfCluster({ valency = {}, network, faults, synchrony, prefix }: Cluster["options"]): void {
  for (const [name, { process }] of Object.entries(valency)) {
    if (process !== undefined) {
      throw new TypeError(`valency.${name}.process is for models only: in a cluster, each step belongs to a node`);
    }
    const { byzantine = [], mayCrash: _, duringFlush: __, duringSend: ___, ...budgets } = faults ?? {};
    const events = {
      ...budgets,
      byzantine: byzantine.length,
      loss: network?.loss,
      [`${network?.links} links`]: (network?.links ?? "reliable") === "reliable" ? 0 : 1,
      synchrony: synchrony === undefined ? 0 : 1,
      "faults in its prefix": prefix?.filter((step) => "stop" in step || "restart" in step || "lose" in step).length,
    };
    const more = Object.entries(events).find(([, amount]) => amount !== undefined && amount !== 0)?.[0];
    if (more === undefined) continue;
    throw new TypeError(
      `valency.${name} needs a cluster without ${more}: its links are reliable and asynchronous, and a node that has crashed is ` +
        "one that takes no more steps",
    );
  }
}

/** @throws TypeError if an action does not tell which process takes the step */
export function checkValencyOfModel({ options, actions }: Pick<Model, "options" | "actions">): void {
  for (const [name, { process }] of Object.entries(options.valency ?? {})) {
    if (process === undefined) {
      throw new TypeError(
        `valency.${name} lacks process: the parameter of each action that names the process that takes the step`,
      );
    }
    const without = Object.entries(actions).find(([, { exists }]) => !Object.hasOwn(exists, process))?.[0];
    if (without === undefined) continue;
    throw new TypeError(`valency.${name}.process is ${process}, which is not a parameter of action ${without}`);
  }
}
