/** The service Maintenance. */

import { alarmsOf, compactedOf, hashKvInSlices, revisionOf } from "../../store/index.ts";
import type { AlarmType } from "../../store/types.ts";
import { apiVersion } from "../../version.ts";
import { atLeastZero } from "../convert.ts";
import { MEMBER_FAULTS, REQUEST_ERRORS, STORE_ERRORS, fail } from "../errors.ts";
import { hexIdOf, hexIdToInt64, numberOf } from "../int64.ts";
import { carryOutRead } from "../long-reads.ts";
import type { Run } from "../long-reads.ts";
import type { ApiMember } from "../member.ts";
import type { AlarmRequest, AlarmResponse, HashKVRequest, HashKVResponse, HashResponse } from "../messages.ts";
import type { HeaderResponse, MoveLeaderRequest, StatusResponse } from "../messages.ts";
import { unary, voterUnary } from "../methods.ts";
import type { NamedMethod } from "../methods.ts";
import { snapshotMethod } from "./snapshot.ts";

const service = "Maintenance";

/** By their numbers in `proto/rpc.proto`; 0 means all of them. */
const ALARMS: readonly (AlarmType | null)[] = [null, "noSpace", "corrupt"];
const GET = 0;
const ACTIVATE = 1;
const DEACTIVATE = 2;

const NO_MEMBER = hexIdToInt64("0000000000000000");

export function maintenanceMethods(member: ApiMember): readonly NamedMethod[] {
  const { backend } = member;
  return [
    voterUnary<AlarmRequest, AlarmResponse>(member, { service, method: "Alarm" }, (request, size) =>
      alarm(member, request, size),
    ),

    unary<object, StatusResponse>(member, { service, method: "Status" }, () => {
      const status = backend.status();
      return Promise.resolve({
        header: member.header(),
        // Clients decide by etcd's version which features they use.
        version: apiVersion,
        dbSize: status.dbSize,
        dbSizeInUse: status.dbSizeInUse,
        leader: status.leader === null ? NO_MEMBER : hexIdToInt64(status.leader),
        raftIndex: status.index,
        raftTerm: status.term,
        raftAppliedIndex: status.appliedIndex,
        errors: status.leader === null ? [MEMBER_FAULTS.noLeader.message, ...status.errors] : status.errors,
        isLearner: status.isLearner,
      });
    }),

    // LMDB reuses freed pages by itself, so there is nothing to do.
    voterUnary<object, HeaderResponse>(member, { service, method: "Defragment" }, () =>
      Promise.resolve({ header: member.header() }),
    ),

    voterUnary<object, HashResponse>(member, { service, method: "Hash" }, async (_, __, client) => {
      const { header, hash } = await carryOutRead({ client }, ({ run }) => hashAt(member, 0, run));
      return { header, hash };
    }),

    voterUnary<HashKVRequest, HashKVResponse>(member, { service, method: "HashKV" }, ({ revision }, _, client) =>
      carryOutRead({ client }, ({ run }) => hashAt(member, atLeastZero(numberOf(revision)), run)),
    ),

    snapshotMethod(member),

    voterUnary<MoveLeaderRequest, HeaderResponse>(member, { service, method: "MoveLeader" }, async ({ targetID }) => {
      if (backend.leader !== backend.memberId) fail(MEMBER_FAULTS.notLeader);
      await backend.moveLeader(hexIdOf(targetID));
      return { header: member.header() };
    }),
  ];
}

async function alarm(member: ApiMember, request: AlarmRequest, size: number): Promise<AlarmResponse> {
  const { backend } = member;
  if (![GET, ACTIVATE, DEACTIVATE].includes(request.action)) fail(REQUEST_ERRORS.badAlarmAction);
  const type = ALARMS[request.alarm] ?? null;
  await backend.linearize();
  const raised = alarmsOf(backend.store());
  if (request.action === GET) {
    const asked = raised.filter((its) => type === null || its.alarm === type);
    return { header: member.header(), alarms: asked.map(alarmMessage) };
  }
  if (type === null) return { header: member.header(), alarms: [] };
  const one = { member: hexIdOf(request.memberID), alarm: type };
  const isActivation = request.action === ACTIVATE;
  const { revision } = await member.propose({ type: isActivation ? "alarmRaise" : "alarmClear", ...one }, size);
  // As in etcd, the answer lists the changes: an alarm that was not raised can't be cleared.
  const isKnown = raised.some((its) => its.member === one.member && its.alarm === one.alarm);
  return { header: member.header(revision), alarms: isActivation || isKnown ? [alarmMessage(one)] : [] };
}

/** Other calls run between the slices. Their writes create new stores and don't affect this one. */
async function hashAt(member: ApiMember, asked: number, run: Run): Promise<HashKVResponse> {
  const [store, header] = [member.backend.store(), member.header()];
  if (asked > revisionOf(store)) fail(STORE_ERRORS.futureRevision);
  if (asked > 0 && asked < compactedOf(store)) fail(STORE_ERRORS.compacted);
  const hashRevision = asked === 0 ? revisionOf(store) : asked;
  return { header, ...(await run(hashKvInSlices(store, hashRevision))), hashRevision };
}

type Raised = { readonly member: string; readonly alarm: AlarmType };

function alarmMessage({ member, alarm: type }: Raised): AlarmResponse["alarms"][number] {
  return { memberID: hexIdToInt64(member), alarm: ALARMS.indexOf(type) };
}
