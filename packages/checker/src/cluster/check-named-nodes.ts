import { didYouMean } from "@quorate/core/words";
import type { Cluster } from "./cluster.ts";

/** @throws TypeError if an option names a node that does not exist, or names nodes to no effect */
export function checkNamedNodes(options: Cluster["options"]): void {
  const { nodes, network = {}, faults = {}, synchrony } = options;
  const names = Object.keys(nodes);
  const lists = {
    "faults.byzantine": faults.byzantine,
    "faults.mayCrash": faults.mayCrash,
    "synchrony.timersAt": Object.keys(synchrony?.timersAt ?? {}),
  };
  for (const [option, list] of Object.entries(lists)) {
    const unknown = list?.find((name) => !names.includes(name));
    if (unknown === undefined) continue;
    const near = didYouMean(String(unknown), names);
    throw new TypeError(`${option} names ${unknown}, which is not a node.${near} There are ${names.join(", ")}`);
  }
  const { mayCrash = [], crashStop, crashRecovery } = faults;
  if (mayCrash.length > 0 && crashStop === undefined && crashRecovery === undefined) {
    throw new TypeError("faults.mayCrash only says which nodes crash: crashStop or crashRecovery says how often");
  }
  if (options.lies !== undefined && faults.byzantine === undefined && network.links !== "arbitrary") {
    throw new TypeError(
      'lies only says what may be forged: faults.byzantine or network.links "arbitrary" says by whom',
    );
  }
  for (const pair of network.cut ?? []) {
    const fault = faultOfPair(pair, names);
    if (fault !== null) throw new TypeError(`network.cut has ${fault} There are ${names.join(", ")}`);
  }
}

/** The fault in a pair of nodes, as a sentence's end; null if there is none. */
function faultOfPair(pair: readonly string[], names: readonly string[]): string | null {
  if (!Array.isArray(pair) || pair.length !== 2) return "an item that is not a pair of nodes.";
  const unknown = pair.find((name) => !names.includes(name));
  if (unknown !== undefined) return `${unknown}, which is not a node.${didYouMean(String(unknown), names)}`;
  return pair[0] === pair[1] ? `a pair of ${pair[0]} and itself.` : null;
}
