import type { Cluster } from "./cluster/cluster.ts";
import { forgedMessages } from "./cluster/forged-messages.ts";
import { ClusterSystem } from "./cluster/system.ts";
import type { Model } from "./model/model.ts";
import { ModelSystem } from "./model/system.ts";
import type { System } from "./engine/system.ts";
import { Hasher } from "./values/hash.ts";

/**
 * The engine's form of a cluster or a model.
 *
 * @param seed of the states' fingerprints; another seed gives unrelated ones
 * @param noticesMissingFields whether to notice fields that functions read and no state has
 * @param checksPurity whether each call of a protocol or an observer is made twice
 */
export function systemOf(subject: Cluster | Model, seed = 0, noticesMissingFields = true, checksPurity = true): System {
  const hasher = new Hasher(seed, noticesMissingFields);
  switch (subject.kind) {
    case "cluster":
      return new ClusterSystem(subject, hasher, forgedMessages(subject), checksPurity);
    case "model":
      return new ModelSystem(subject, hasher);
  }
}
