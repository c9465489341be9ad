/** The service Election of etcd's package v3electionpb. */

import { bufferOf } from "../../server/backend.ts";
import type { KeyRange, KeyValue } from "../../store/types.ts";
import { encoder } from "../codec.ts";
import { changeIfThere, Contenders, isAlive, leaseOrNew, LOST_PLACE, putOf } from "../contenders/contenders.ts";
import type { Place } from "../contenders/line.ts";
import type { Lines } from "../contenders/lines.ts";
import { Observer } from "../contenders/observer.ts";
import { grantableLeaseIdOf, textOf } from "../convert.ts";
import { MEMBER_FAULTS, fail } from "../errors.ts";
import { leaseIdToInt64, numberOf } from "../int64.ts";
import { encodeSome } from "../key-values.ts";
import type { ApiMember } from "../member.ts";
import type { CampaignRequest, CampaignResponse, HeaderResponse, LeaderKey, LeaderRequest } from "../messages.ts";
import type { LeaderResponse, ProclaimRequest, ResignRequest } from "../messages.ts";
import { demandVoter, Encoded, stream, voterUnary } from "../methods.ts";
import type { NamedMethod } from "../methods.ts";
import { SendRoom } from "../send-room.ts";
import { CODE } from "../status.ts";
import type { Status } from "../status.ts";
import { firstSlice } from "../time-slices.ts";
import { LONG_BYTES } from "../transport/sending-share.ts";
import { bytesOfAnswer, messageOf } from "../transport/transport.ts";
import type { Message } from "../transport/transport.ts";

const service = { package: "v3electionpb", service: "Election" };

/** etcd's texts, which have no code of their own there. */
const NOT_LEADER: Status = { code: CODE.unknown, message: "election: not leader" };
const NO_LEADER: Status = { code: CODE.unknown, message: "election: no leader" };
const NO_KEY: Status = { code: CODE.unknown, message: '"leader" field must be provided' };

/** Begins with etcd's text, which clients may look for. */
const KEY_DELETED: Status = { code: CODE.unknown, message: `${NOT_LEADER.message}: ${LOST_PLACE}` };

export function electionMethods(member: ApiMember, lines: Lines): readonly NamedMethod[] {
  return [
    voterUnary<CampaignRequest, CampaignResponse>(
      member,
      { ...service, method: "Campaign" },
      async (request, size, client) => {
        const { name } = request;
        const contenders = new Contenders(member, lines.of(textOf(name), client));
        const lease = await leaseOrNew(member, grantableLeaseIdOf(request.lease));
        const place = await contenders.join(lease, textOf(request.value), size, client);
        if (!(await contenders.untilFirst(place, client))) fail(isAlive(member, lease) ? KEY_DELETED : NOT_LEADER);
        const leader = { name, key: bufferOf(place.key), rev: place.createRevision, lease: leaseIdToInt64(lease) };
        return { header: member.header(), leader };
      },
    ),

    voterUnary<ProclaimRequest, HeaderResponse>(
      member,
      { ...service, method: "Proclaim" },
      async ({ leader, value }, size) => {
        if (leader === null) fail(NO_KEY);
        const place = placeOf(leader);
        // Without a lease, the key would stay when its client is gone.
        const lease = await leaseOrNew(member, grantableLeaseIdOf(leader.lease));
        const put = putOf(place.key, textOf(value), lease);
        if (!(await changeIfThere(member, place, put, size))) fail(NOT_LEADER);
        return { header: member.header() };
      },
    ),

    voterUnary<LeaderRequest, LeaderResponse>(member, { ...service, method: "Leader" }, async ({ name }, _, client) => {
      await member.backend.linearize();
      const leader = (await new Contenders(member, lines.of(textOf(name), client)).first()) ?? fail(NO_LEADER);
      const response = leaderResponse(member, leader);
      // A thousand calls can wait for the same moment, and a long response may have to become JSON.
      if (bytesOfAnswer(response) > LONG_BYTES) await firstSlice();
      return new Encoded(response);
    }),

    observe(member, lines),

    voterUnary<ResignRequest, HeaderResponse>(member, { ...service, method: "Resign" }, async ({ leader }, size) => {
      if (leader === null) fail(NO_KEY);
      const place = placeOf(leader);
      // A client that no longer leads has nothing to resign from.
      await changeIfThere(member, place, { type: "deleteRange", key: place.key, rangeEnd: "", prevKv: false }, size);
      return { header: member.header() };
    }),
  ];
}

const encodeHeader = encoder<HeaderResponse>(`${service.package}.LeaderResponse`);

/** The number of the field `kv` in a `LeaderResponse`. */
const KV = 2;

function leaderResponse(member: ApiMember, leader: KeyValue, revision?: number): Message {
  const field = member.sharedBytes.of("leader", leader, null, () => encodeSome([leader], KV));
  return messageOf([encodeHeader({ header: member.header(revision) }), field]);
}

function placeOf({ key, rev }: LeaderKey): Place {
  return { key: textOf(key), createRevision: numberOf(rev) };
}

/** An observer with such a name needs no room among the watchers, so that these can't keep it out. */
const SHORT_NAME_BYTES = 512;

function observe(member: ApiMember, lines: Lines): NamedMethod {
  return stream<LeaderRequest, LeaderResponse>(
    member,
    { service: `${service.package}.${service.service}`, method: "Observe" },
    (_send, server, _context, onFailure) => {
      let observer: Observer | null = null;
      let leaveLine = (): void => undefined;
      let isOpen = true;
      /** The keys for which the observer has room among the watchers. Its name may be as long as a request. */
      let counted: KeyRange | null = null;
      const room = new SendRoom();
      const stop = (): void => {
        observer?.close();
        leaveLine();
      };
      const giveBack = (): void => {
        if (counted !== null) member.watcherRoom.giveBack(counted);
        counted = null;
      };
      return {
        async message({ name }) {
          demandVoter(member);
          const text = textOf(name);
          const keys = text.length > SHORT_NAME_BYTES ? { key: text, rangeEnd: text } : null;
          giveBack();
          if (keys !== null && !member.watcherRoom.take(keys)) fail(MEMBER_FAULTS.tooManyRequests);
          counted = keys;
          await member.backend.linearize();
          if (!isOpen) return;
          // A further request replaces the last one.
          stop();
          observer = new Observer({
            line: lines.of(text, { onClosed: (listener) => (leaveLine = listener) }),
            store: () => member.backend.store(),
            send: (leader, revision) => room.note(server.send(leaderResponse(member, leader, revision))),
            onFailure,
          });
          await firstSlice();
          observer.show();
          await room.wait();
        },
        end: () => undefined,
        drained: () => {
          room.free();
          observer?.show();
        },
        closed: () => {
          isOpen = false;
          stop();
          giveBack();
          room.free();
        },
      };
    },
  );
}
