/**
 * Tells the transport where the other members are. The list of members has their addresses, but a member that was down may lack
 * the changes that it needs to get the present list. So it also learns addresses outside of the log.
 */

import { nodeId } from "@quorate/core";
import type { NodeId } from "@quorate/core";
import type { Peers } from "../peers/index.ts";
import type { ProtocolView } from "../protocols/index.ts";
import type { Clock } from "../shell/clock.ts";
import { isRemoved, membersOf } from "../store/index.ts";
import type { Member, MemberId } from "../store/types.ts";
import type { Identity } from "./identity.ts";
import { takesPart } from "./reconfiguration.ts";
import type { Replication } from "./replication-types.ts";

type Urls = readonly string[];

export type AddressBookOptions = {
  readonly identity: Identity;
  readonly peers: Pick<Peers, "setPeer" | "removePeer">;
  readonly replication: () => Replication;
  /** The addresses of the other members in `--initial-cluster`. */
  readonly namedUrls?: readonly Urls[];
  /** The members known to another member, or to whoever of this cluster is at some addresses. */
  readonly askMembers: (of: NodeId | { readonly urls: Urls }) => Promise<readonly Member[]>;
  /** Tells a member the addresses of this one. */
  readonly tellUrls: (to: NodeId, peerUrls: Urls) => Promise<unknown>;
  readonly electionMs: number;
  readonly clock: Clock;
};

/** After so many election timeouts without a leader, the others are asked for the members, and again after as many more. */
const LEADERLESS_ELECTIONS = 3;

export class AddressBook {
  readonly #options: AddressBookOptions;
  readonly #self: MemberId;
  readonly #onNews: () => void;
  /** The addresses that the transport has. */
  readonly #peers = new Map<MemberId, Urls>();
  /** The members reported by others. The list may lack them, or their new addresses. */
  readonly #heard = new Map<MemberId, Urls>();
  /** The addresses that members have told as their own, until the list has them too. */
  readonly #told = new Map<MemberId, Urls>();
  #leaderlessSince: number | null = null;
  /** Whether a removed member is only kept for its verdict on commands. */
  #keepsRemoved = false;
  /** This member's addresses in the list. */
  #own: Urls | null = null;

  /** @param onNews called if the next turn has something to do */
  constructor(options: AddressBookOptions, onNews: () => void) {
    this.#options = options;
    this.#self = options.identity.memberId;
    this.#onNews = onNews;
  }

  /** Whether turns have nothing to do until the list or the leader changes. */
  get isAtRest(): boolean {
    return this.#heard.size === 0 && !this.#keepsRemoved;
  }

  /** Tells a member where this one is. If that has missed a move, it could otherwise hear this one, but never answer. */
  tell(to: NodeId): void {
    if (this.#own === null) return;
    this.#options.tellUrls(to, this.#own).catch(() => {
      // It runs an earlier version, or the next connection tells it.
    });
  }

  /** Asks for another list of members. */
  ask(whom: NodeId | { readonly urls: Urls }): void {
    this.#options.askMembers(whom).then(
      (members) => {
        for (const { id, peerUrls } of members) if (id !== this.#self) this.#heard.set(id, peerUrls);
        this.#onNews();
      },
      () => {
        // Most members that don't answer are down, which the transport has logged. Another may answer.
      },
    );
  }

  onTold(by: MemberId, peerUrls: Urls): void {
    this.#told.set(by, peerUrls);
    this.#onNews();
  }

  /** Gives the transport the addresses of all members, and keeps removed ones while the protocol still needs them. */
  onTurn(view: ProtocolView): void {
    if (view.leader === null) this.#askIfDue();
    else this.#onLed(view.leader);
    this.#tellIfMoved();
    for (const id of this.#heard.keys()) if (isRemoved(this.#options.replication().store, id)) this.#heard.delete(id);
    for (const [id, peerUrls] of this.#told) if (this.#isListedAt(id, peerUrls)) this.#told.delete(id);
    const present = this.#addresses(view);
    for (const [id, peerUrls] of present) {
      if (id === this.#self || this.#peers.get(id)?.join(" ") === peerUrls.join(" ")) continue;
      this.#peers.set(id, peerUrls);
      this.#options.peers.setPeer(nodeId(id), peerUrls);
    }
    this.#drop([...this.#peers.keys()].filter((id) => !present.has(id) && !takesPart(id, view) && view.isSettled));
  }

  /** A former leader's refusals may be on their way. Without them, the commands could not be sent to the new leader. */
  #drop(removed: readonly MemberId[]): void {
    const done = removed.filter((id) => !this.#options.replication().awaitsVerdictOf(nodeId(id)));
    this.#keepsRemoved = done.length < removed.length;
    for (const id of done) {
      this.#peers.delete(id);
      this.#told.delete(id);
      this.#options.peers.removePeer(nodeId(id));
    }
  }

  /** A member that was moved while it was down has told its old addresses first. */
  #tellIfMoved(): void {
    const before = this.#own;
    this.#own = this.#listed().find(({ id }) => id === this.#self)?.peerUrls ?? null;
    if (before?.join(" ") !== this.#own?.join(" ")) for (const id of this.#peers.keys()) this.tell(nodeId(id));
  }

  #listed(): readonly Member[] {
    return membersOf(this.#options.replication().store);
  }

  #isListedAt(id: MemberId, urls: Urls): boolean {
    return this.#listed().some((member) => member.id === id && urls.every((url) => member.peerUrls.includes(url)));
  }

  /** The addresses of the members in the list, and of those that are in the log but not in the list yet. */
  #addresses(view: ProtocolView): ReadonlyMap<MemberId, Urls> {
    const listed = this.#listed();
    const members = listed.length === 0 ? this.#options.identity.members : listed;
    const addresses = new Map<MemberId, Urls>(members.map(({ id, peerUrls }) => [id, peerUrls]));
    // It is unknown which addresses are right, so all are tried in turn, and a certificate for any of them is accepted.
    const of = (id: MemberId): Urls => addresses.get(id) ?? [];
    for (const [id, peerUrls] of this.#options.replication().loggedAddresses) {
      if (addresses.has(id) || !view.isSettled || takesPart(id, view)) addresses.set(id, joined(peerUrls, of(id)));
    }
    for (const [id, peerUrls] of this.#heard) addresses.set(id, joined(of(id), peerUrls));
    for (const [id, peerUrls] of this.#told) if (addresses.has(id)) addresses.set(id, joined(of(id), peerUrls));
    return addresses;
  }

  /** What others have reported applies until there is a leader that is in the list with these addresses. */
  #onLed(leader: NodeId): void {
    this.#leaderlessSince = null;
    if (this.#isListedAt(leader, this.#heard.get(leader) ?? [])) this.#heard.clear();
  }

  /**
   * A member without a leader for long may have missed that another was added, and now leads; it would refuse that one for ever.
   * So it asks the members that it knows. All of them may have been replaced, so it also asks those that its flags name.
   */
  #askIfDue(): void {
    const { clock, electionMs, namedUrls = [] } = this.#options;
    const now = clock.now();
    this.#leaderlessSince ??= now;
    if (now - this.#leaderlessSince < LEADERLESS_ELECTIONS * electionMs) return;
    this.#leaderlessSince = now;
    const known = new Set([...this.#peers.values()].flat());
    const unknown = namedUrls.filter((urls) => !urls.some((url) => known.has(url)));
    for (const id of this.#peers.keys()) this.ask(nodeId(id));
    for (const urls of unknown) this.ask({ urls });
  }
}

function joined(first: Urls, second: Urls): Urls {
  return [...new Set([...first, ...second])];
}
