/** A `Trio` with a whole member around each store. They only answer each other whether the members may change. */

import type { Signature } from "@quorate/core";
import type { PeerStatus } from "../../peers/index.ts";
import type { Runnable } from "../../protocols/index.ts";
import { Member } from "../member.ts";
import type { MemberEvents } from "../member-options.ts";
import type { Question } from "../member-words.ts";
import { RemovedError } from "../removed.ts";
import type { ReplicatedStore } from "../replication.ts";
import { member as listed } from "./membership-rig.ts";
import { QUIET_LISTENER } from "./quiet-listener.ts";
import { nothing, setup } from "./replication-rig.ts";
import { Trio, voters } from "./trio-rig.ts";

const requestTimeoutMs = 7_000;

export function wholeMembers<S extends Signature>(
  runnable: Runnable<S>,
  logBytes: number = Infinity,
  quotaBytes: number = 2 ** 31,
  events: Partial<MemberEvents> = {},
): { readonly trio: Trio<S>; readonly memberOf: (store: ReplicatedStore<S>) => Member } {
  const members = new Map<ReplicatedStore<S>, Member>();
  const founders = { bootstrap: voters, members: voters.map((id) => listed(id)) };
  const trio = new Trio(runnable, { logBytes, requestTimeoutMs }, (store, self, clock) => {
    let listener = QUIET_LISTENER;
    const member = new Member({
      identity: { version: 1, protocol: runnable.name, clusterId: "c", memberId: self, ...founders },
      name: self,
      clientUrls: () => null,
      token: "token",
      version: "0.0.0",
      peers: {
        ask: async (to, question) => {
          const asked = [...members.values()].find(({ memberId }) => memberId === to);
          if (asked === undefined || (question as Question).type !== "mayChange") return await new Promise(nothing);
          return await asked.answer(self, question);
        },
        hadFeature: () => true,
        setPeer: nothing,
        removePeer: nothing,
        status: () => voters.filter((peer) => peer !== self).map((peer) => ({ peer, isConnected: true }) as PeerStatus),
      },
      replicate: (own) => {
        listener = own;
        return store;
      },
      requestTimeoutMs,
      electionMs: setup.electionMs,
      quotaBytes,
      memoryFullMs: () => 0,
      strictReconfiguration: true,
      autoCompaction: null,
      diskSize: () => 0,
      isAdmitted: () => true,
      isUnmarked: () => false,
      onFounded: nothing,
      clock,
      spans: null,
      events: {
        ...QUIET_LISTENER,
        onApplied: nothing,
        onLeader: nothing,
        onProposal: nothing,
        onReadFailed: nothing,
        onStrange: nothing,
        onSetback: nothing,
        ...events,
      },
      onFailure: (error) => (error instanceof RemovedError ? store.stop() : QUIET_LISTENER.onFailure(error)),
    });
    members.set(store, member);
    return listener;
  });
  return { trio, memberOf: (store) => members.get(store) as Member };
}
