/**
 * Reconfiguration, section 7: the old group commits the change as the last operation of its epoch. Every node that knows this has all
 * operations of the epoch, and enters the next one. So each epoch begins like a new cluster whose nodes all have the same log.
 */

import { ownedAbove, ownerOf } from "../leader-log/index.ts";
import { append, lastIndex } from "../log/index.ts";
import type { NodeId } from "../protocol.ts";
import { othersOf } from "./config.ts";
import { andThen, leaderOf, refuse, send, unchanged, withTransfer } from "./effects.ts";
import { withCommitNumber } from "./entries.ts";
import { epochOf, groupOf, inEpoch, reconfigurationIn, VIEWS_PER_EPOCH } from "./epochs.ts";
import { recover, RECOVERING } from "./recovery.ts";
import { onReportLoss } from "./replication.ts";
import { changeRole, outside, UNLED } from "./roles.ts";
import type { Config, Durable, Primary, Reconfigure, VrState, VrStep } from "./types.ts";
import { startViewChange } from "./view-change.ts";

/** `prepare` has only commands, so the backups ask for this operation as for a lost one. */
export function onReconfigure(config: Config, state: VrState, request: Reconfigure): VrStep {
  const { durable } = state;
  const primary = leaderOf(state);
  if (primary === null) return refuse(config, state, request, "notLeader");
  if (primary.transfer !== null) return refuse(config, state, request, "transferring");
  if (reconfigurationIn(durable) !== null) return refuse(config, state, request, "reconfiguring");
  if (request.nodes.length === 0) return refuse(config, state, request, "emptyGroup");
  const nodes = [...new Set(request.nodes)].sort();
  if (!canBegin(config, primary, nodes)) return refuse(config, state, request, "quorumBehind");
  const log = append(durable.log, [{ type: "configuration", view: durable.view, nodes }]);
  const ending = withCommitNumber({ ...state, durable: { ...durable, log } });
  const tell = (node: NodeId): VrStep => onReportLoss(config, ending, { type: "reportLoss", node });
  return { state: ending, effects: othersOf(config).flatMap((node) => tell(node).effects) };
}

/** Whether a majority of the next group may answer. Otherwise nothing could be committed again, not even the reverse change. */
function canBegin({ silentHeartbeats }: Config, { progress }: Primary, nodes: readonly NodeId[]): boolean {
  const silent = progress.filter((of) => of.silent === silentHeartbeats).map(({ node }) => node);
  return nodes.filter((node) => !silent.includes(node)).length > nodes.length / 2;
}

/**
 * Enters the next epoch if this node has everything of the present one. `config` has the nodes of the epoch in which the step began.
 * The old primary goes on in the new group if it can.
 */
export function enterEpoch(config: Config, state: VrState): VrStep {
  const durable = withNextGroup(state);
  const { epoch, nodes } = groupOf(durable);
  if (epoch <= epochOf(durable.view)) return unchanged(state);
  const view = epoch * VIEWS_PER_EPOCH;
  const disks = nodes.map((node) => {
    return durable.disks[config.nodes.indexOf(node)] ?? (node === config.self ? config.disk : 0);
  });
  // A question for the end of the last epoch may still be open, and no answer of this epoch would close it.
  const volatile = { ...state.volatile, behind: null };
  const entered = { durable: { ...durable, view, lastNormal: view, disks }, volatile };
  const next = withCommitNumber(withTransfer(entered, null));
  const own = inEpoch(config, next.durable);
  if (!nodes.includes(config.self)) {
    return andThen(changeRole(own, next, outside(nodes, [])), (left) => announceEpoch(own, left));
  }
  if (durable.isRecovering) return andThen(changeRole(own, next, RECOVERING), (again) => recover(own, again));
  if (leaderOf(state) === null) return changeRole(own, next, UNLED);
  return startViewChange(own, next, ownedAbove(nodes, config.self, view));
}

function withNextGroup({ durable, volatile }: VrState): Durable {
  const { commitNumber: start } = volatile;
  const last = start === lastIndex(durable.log) ? reconfigurationIn(durable) : null;
  if (last === null) return durable;
  const next = { epoch: groupOf(durable).epoch + 1, start, nodes: last.nodes };
  return { ...durable, groups: [...durable.groups, next] };
}

/** A replaced node tells the new group that its epoch has begun, until a majority has the log. Repeated with each heartbeat. */
export function announceEpoch(config: Config, state: VrState): VrStep {
  const { role } = state.volatile;
  if (role.type !== "outside") return unchanged(state);
  const missing = config.nodes.filter((node) => !role.started.includes(node));
  return { state, effects: missing.map((node) => send(config, state, node, { type: "startEpoch" })) };
}

/**
 * A replaced node counts who has the log, and a member tells it so. If the old primary was replaced, the first node in turn takes over
 * at once.
 */
export function onStartEpoch(config: Config, state: VrState, from: NodeId): VrStep {
  const { durable, volatile } = state;
  const { role } = volatile;
  if (role.type === "outside") {
    const started = config.nodes.filter((node) => node === from || role.started.includes(node));
    return started.length === role.started.length
      ? unchanged(state)
      : changeRole(config, state, outside(config.nodes, started));
  }
  if (config.nodes.includes(from)) return unchanged(state);
  const answered: VrStep = { state, effects: [send(config, state, from, { type: "startEpoch" })] };
  const first = epochOf(durable.view) * VIEWS_PER_EPOCH + 1;
  const isFirst = durable.view < first && ownerOf(config.nodes, first) === config.self;
  if (!isFirst || durable.isRecovering) return answered;
  return andThen(answered, (next) => startViewChange(config, next, first));
}
