import type { Signature } from "@quorate/core";
import { didYouMean } from "@quorate/core/words";
import { each, fields, oneOf, positive, yesOrNo } from "../options.ts";
import type { Check } from "../options.ts";
import type { Cluster, Synchrony } from "./cluster.ts";

export const synchronyFields: Check = fields<Synchrony<Signature>>({
  timers: each(positive),
  timersAt: each(each(positive)),
  simultaneous: yesOrNo,
  since: oneOf("sometime", "recovery", "start"),
  phases: oneOf("any", "equal"),
});

/** @throws TypeError if the cluster can't become synchronous */
export function checkSynchrony(options: Cluster["options"]): void {
  const { network = {}, synchrony } = options;
  if (synchrony === undefined) return;
  if (synchrony.timers === undefined) throw new TypeError("synchrony lacks timers, the length of each by its name");
  checkTimersAt(synchrony);
  // Otherwise messages that change nothing would never be gone, and no timer could fire.
  if (network.order !== "fifo")
    throw new TypeError('synchrony needs links that keep the order: network: { order: "fifo" }');
  if (synchrony.since !== "start") return;
  const causes = causesOfFaults(options);
  if (causes.length === 0) return;
  throw new TypeError(`with synchrony.since "start" the network has no faults: leave out ${causes.join(" and ")}`);
}

/** A misspelt timer would leave a node with the usual length. */
function checkTimersAt({ timers, timersAt = {} }: Synchrony<Signature>): void {
  const known = Object.keys(timers).filter((timer) => timers[timer] !== undefined);
  for (const [node, own = {}] of Object.entries(timersAt)) {
    const unknown = Object.keys(own).find((timer) => own[timer] !== undefined && !known.includes(timer));
    if (unknown === undefined) continue;
    throw new TypeError(
      `synchrony.timersAt.${node} names ${unknown}, which has no length in synchrony.timers.${didYouMean(unknown, known)} Give its usual length there`,
    );
  }
}

/** The options that give the network faults. Links that are not reliable lose and repeat messages unless both budgets are 0. */
function causesOfFaults({ network = {}, faults = {} }: Cluster["options"]): readonly string[] {
  const { links = "reliable", loss, duplication } = network;
  const budgets = { "network.loss": loss, "network.duplication": duplication, "faults.partitions": faults.partitions };
  const given = Object.entries(budgets).flatMap(([name, budget = 0]) => (budget === 0 ? [] : [name]));
  const areLinksFaulty = links !== "reliable" && (loss !== 0 || duplication !== 0);
  return areLinksFaulty ? [`network.links "${links}"`, ...given] : given;
}
