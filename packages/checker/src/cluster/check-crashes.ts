import type { Strength } from "../liveness/tasks.ts";
import type { Cluster } from "./cluster.ts";

type Options = Cluster["options"];

/** The options of `faults` that are set and only matter if nodes crash. `duringSend` also matters for a node that stops in the prefix. */
export function optionsOfCrashes({ faults = {}, prefix = [] }: Options): readonly string[] {
  return [
    ...(faults.duringFlush === true ? ["duringFlush"] : []),
    ...(faults.duringSend === true && !prefix.some((step) => "stop" in step) ? ["duringSend"] : []),
  ];
}

/**
 * @param delivery the fairness of deliveries by default
 * @throws TypeError if a verdict would only seem to cover the crashes that the options ask for
 */
export function checkCrashes(options: Options, delivery: Strength): void {
  const { faults = {}, persistence = "synchronous", fairness } = options;
  const [given] = optionsOfCrashes(options);
  if (given !== undefined && faults.crashStop === undefined && faults.crashRecovery === undefined) {
    throw new TypeError(`faults.${given} only says when nodes crash: crashStop or crashRecovery says how often`);
  }
  if (faults.duringFlush === true && persistence === "synchronous") {
    throw new TypeError(
      'faults.duringFlush needs a disk that takes time: persistence: "asynchronous" or "group-commit"',
    );
  }
  if (faults.duringSend === true && (fairness?.deliver ?? delivery) === "strong" && judgesEndlessCrashes(options)) {
    throw new TypeError(
      "with strongly fair deliveries, as on fair-loss links, a message would have to arrive even if its sender crashes each time before it " +
        "has left. So faults.duringSend needs a number as faults.crashRecovery here",
    );
  }
}

/** Whether something must happen in runs in which nodes crash again and again. */
function judgesEndlessCrashes({ faults, synchrony, eventually, leadsTo }: Options): boolean {
  const doFaultsEnd = synchrony !== undefined && (synchrony.since ?? "sometime") === "sometime";
  return faults?.crashRecovery === "unlimited" && !doFaultsEnd && Object.keys({ ...eventually, ...leadsTo }).length > 0;
}
