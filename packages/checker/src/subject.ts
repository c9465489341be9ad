import type { Cluster } from "./cluster/cluster.ts";
import { forgedMessages } from "./cluster/forged-messages.ts";
import { ClusterSystem } from "./cluster/system.ts";
import type { Model } from "./model/model.ts";
import { ModelSystem } from "./model/system.ts";
import type { System } from "./engine/system.ts";
import { PROPERTY_CHECKS } from "./properties.ts";
import { Hasher } from "./values/hash.ts";

/**
 * The engine's form of a cluster or a model.
 *
 * @param seed of the states' fingerprints; another seed gives unrelated ones
 * @param noticesMissingFields whether to notice fields that functions read and no state has
 * @param checksPurity whether each call of a protocol or an observer is made twice
 */
export function systemOf(subject: Cluster | Model, seed = 0, noticesMissingFields = true, checksPurity = true): System {
  checkSubject(subject);
  const hasher = new Hasher(seed, noticesMissingFields);
  switch (subject.kind) {
    case "cluster":
      return new ClusterSystem(subject, hasher, forgedMessages(subject), checksPurity);
    case "model":
      return new ModelSystem(subject, hasher);
  }
}

/** @throws TypeError if this is not a cluster or a model, or if one of its properties or actions is undefined */
export function checkSubject(subject: Cluster | Model): void {
  const kind: unknown = Object(subject).kind;
  if (kind === "spec") throw new TypeError("this is a spec(...): pass what its build({}) returns");
  if (kind !== "cluster" && kind !== "model") throw new TypeError("this is not a cluster(...) or a model(...)");
  const options = Object.entries(subject.options).filter(([name]) => name in PROPERTY_CHECKS || name === "nodeSteps");
  if (subject.kind === "model") options.push(["actions", subject.actions]);
  for (const [option, record] of options) {
    const [name] = Object.entries(record ?? {}).find(([, value]) => value === undefined) ?? [];
    if (name !== undefined) throw new TypeError(`${option}.${name} is undefined`);
  }
}
