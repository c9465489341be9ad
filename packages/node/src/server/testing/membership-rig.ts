/** A member for the tests of its membership and its address book. */

import { nodeId } from "@quorate/core";
import type { NodeId } from "@quorate/core";
import type { ProtocolView } from "../../protocols/index.ts";
import { FakeClock } from "../../shell/fake-clock.ts";
import { membersOf, storeMachine } from "../../store/index.ts";
import type { StoreState } from "../../store/state.ts";
import type { Member, MemberId, StoreCommand, StoreResult } from "../../store/types.ts";
import { Membership } from "../membership.ts";
import type { Replication } from "../replication-types.ts";

export const A = "00000000000000a1";
export const B = "00000000000000b2";
export const C = "00000000000000c3";
export const D = "00000000000000d4";
export const ELECTION_MS = 100;

export function member(id: MemberId, change: Partial<Member> = {}): Member {
  return { id, name: id, peerUrls: [`http://${id}:1`], clientUrls: [`http://${id}:2`], isLearner: false, ...change };
}

/** The member A, with a protocol and a transport that the test controls. */
export class Rig {
  readonly clock: FakeClock = new FakeClock();
  readonly done: string[] = [];
  readonly failures: unknown[] = [];
  /** Who was told which addresses of this member. */
  readonly told: string[] = [];
  view: ProtocolView;
  store: StoreState = storeMachine.initial;
  applied = 0;
  /** The committed list, if the store known to clients is older. */
  committed: readonly Member[] | null = null;
  /** The number of reads of the store. */
  looks = 0;
  clientUrls: readonly string[] | null = [`http://${A}:2`];
  connected: readonly MemberId[] = [B, C];
  /** The member whose verdict on commands may still come. */
  awaited: MemberId | null = null;
  areActive = true;
  movesLeadership = true;
  logged: Replication["loggedAddresses"] = new Map();
  /** The other members' answers about the members. */
  askMembers: (of: NodeId) => Promise<readonly Member[]> = () => Promise.reject(new Error("no answer"));
  /** The result of commands: by default they are applied. */
  carryOut: (command: StoreCommand) => Promise<StoreResult> = (command) => Promise.resolve(this.apply(command));
  readonly membership: Membership;

  constructor(
    founders: readonly Member[],
    voters: readonly MemberId[] = founders.map(({ id }) => id),
    isUnmarked = false,
  ) {
    const view = { leader: nodeId(A), term: 1, commitIndex: 1, lastIndex: 1, learners: [], isSettled: true };
    this.view = { ...view, voters: voters.map(nodeId) };
    const rig = (): this => this;
    const replication: Replication = {
      begin: () => undefined,
      ready: Promise.resolve(),
      swept: () => Promise.resolve(),
      stored: () => Promise.reject(new Error("membership saves no snapshots")),
      propose: () => Promise.reject(new Error("membership uses its own function for proposals")),
      linearize: () => Promise.resolve(),
      takeForwarded: () => null,
      awaitsVerdictOf: (member) => rig().awaited === member,
      receive: () => true,
      transferLeadership: (to) => rig().movesLeadership && rig().note(`transfer to ${to}`),
      failover: () => false,
      hasFixedMembers: false,
      hasNoLearners: false,
      shortenFirstWait: () => undefined,
      reportLoss: () => undefined,
      onToldSlowBallot: () => undefined,
      changeMembership: (next, learners) => rig().note(`change to ${next.join(" ")} and ${learners.join(" ")}`),
      keepsAcknowledged: true,
      acknowledgedBy: () => null,
      followers: () => [B, C].map((id, at) => ({ node: nodeId(id), match: at, isActive: rig().areActive })),
      get store() {
        rig().looks += 1;
        return rig().store;
      },
      get committedMembers() {
        return rig().committed ?? membersOf(rig().store);
      },
      get applied() {
        return rig().applied;
      },
      appliedThrough: 0,
      hasUncommittedChange: false,
      get loggedAddresses() {
        return rig().logged;
      },
      get view() {
        return rig().view;
      },
      pending: 0,
      isHung: false,
      stop: () => undefined,
      cutBeforeStop: () => Promise.resolve(),
      saveAtStop: () => Promise.resolve(),
    };
    this.membership = new Membership({
      identity: { version: 1, protocol: "raft", clusterId: "c", memberId: A, bootstrap: voters, members: founders },
      name: A,
      clientUrls: () => this.clientUrls?.slice() ?? null,
      token: "token",
      peers: {
        setPeer: (peer: NodeId, urls: readonly string[]) => void this.note(`peer ${peer} at ${urls.join(" ")}`),
        removePeer: (peer: NodeId) => void this.note(`no peer ${peer}`),
        status: () => this.connected.map((id) => ({ peer: nodeId(id), isConnected: true })),
      },
      replication: () => replication,
      propose: (command) => {
        this.note(`propose ${command.type}`);
        return this.carryOut(command);
      },
      tellUrls: (to, urls) => Promise.resolve(this.told.push(`${to} ${urls.join(" ")}`)),
      askMembers: (of) => {
        if (typeof of !== "string") throw new Error("No addresses are named here.");
        this.note(`ask ${of}`);
        return this.askMembers(of);
      },
      mayChange: () => Promise.resolve({ type: "yes" }),
      isUnmarked: () => isUnmarked,
      requestTimeoutMs: 1_000,
      electionMs: ELECTION_MS,
      clock: this.clock,
      events: { onStrange: (what) => void this.note(what), onSetback: () => undefined },
      onFailure: (error) => this.failures.push(error),
    });
  }

  note(what: string): boolean {
    this.done.push(what);
    return true;
  }

  apply(command: StoreCommand): StoreResult {
    const { state, result } = storeMachine.apply(this.store, command, 1);
    this.store = state;
    return result;
  }

  list(...members: readonly Member[]): this {
    this.apply({ type: "membersInit", members });
    return this;
  }

  /** A turn of the shell, and its actions. */
  async turn(change: Partial<ProtocolView> = {}): Promise<readonly string[]> {
    this.view = { ...this.view, ...change };
    this.membership.onTurn(this.view);
    await new Promise((resolve) => setImmediate(resolve));
    return this.done.splice(0);
  }
}

export const founders: readonly Member[] = [A, B, C].map((id) => member(id));
