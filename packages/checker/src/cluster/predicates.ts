import type { Cursor } from "../engine/frontier.ts";
import type { Predicates } from "../engine/predicates.ts";
import { predicatesOf } from "../engine/predicates.ts";
import { Tuples } from "../engine/tuples.ts";
import { Recorder } from "../engine/recorder.ts";
import { abstractSystem } from "../model/system.ts";
import { refinementsOf } from "../refinement/predicates.ts";
import type { RefinementPredicate } from "../refinement/predicates.ts";
import type { Hasher } from "../values/hash.ts";
import { hasPrefix } from "./prefix.ts";
import type { ClusterSystem } from "./system.ts";
import { withUnwrittenMax } from "./unwritten-max.ts";
import { clusterView, givenParts } from "./view.ts";

/** The properties of a cluster, and the abstract models that it refines. */
export function clusterPredicates(
  system: ClusterSystem,
  hasher: Hasher,
): Predicates & { readonly refines: readonly RefinementPredicate[] } {
  const recorder = new Recorder(hasher);
  const tuples = new Tuples();
  const given = givenParts(system, recorder, hasher);
  const { options } = system;
  const view = (cursor: Cursor, readsWhole: () => boolean): ReturnType<typeof clusterView> =>
    clusterView(system, tuples, given, { recorder, cursor, readsWhole });
  const predicates = predicatesOf(options, options.constraint, recorder, system, hasher.fieldOrders, view);
  return {
    ...predicates,
    constraint: withUnwrittenMax(system, predicates.constraint),
    refines: refinementsOf(
      options.refines,
      recorder,
      system,
      hasher.fieldOrders,
      view,
      abstractSystem,
      hasPrefix(options),
    ),
  };
}
