/**
 * Checks whether a correct node can have sent a message. Others are dropped, so that no message can make the state of this node
 * inconsistent.
 */

import { isNumber } from "../leader-log/index.ts";
import type { NodeId } from "../protocol.ts";
import { ownerOf } from "./ballot.ts";
import { areMembers, epochOf } from "./epochs.ts";
import type { ChosenSlots, ChosenSnapshot, GetChosen, Message, StartEpoch } from "./messages.ts";
import { ballotOf } from "./slots.ts";
import type { Config, Entry } from "./types.ts";

/** A message between members of one epoch. */
export type MemberMessage = Exclude<Message, StartEpoch | GetChosen | ChosenSlots | ChosenSnapshot>;

export function isPossible(config: Config, from: NodeId, message: Message): message is MemberMessage {
  return isBetween(config, from, message) && areNumbersPossible(message);
}

/** Whether a ballot's owner has sent the message, or receives it, if its type requires that, and whether only acceptors take part. */
function isBetween({ nodes, self }: Config, from: NodeId, { type, ballot }: Message): boolean {
  switch (type) {
    case "prepare":
    case "takeOver":
      return ownerOf(nodes, ballot) === from && nodes.includes(self);
    case "accept":
    case "learn":
    case "heartbeat":
    case "install":
    case "readIndexReply":
      return ownerOf(nodes, ballot) === from;
    case "promise":
      return ownerOf(nodes, ballot) === self && nodes.includes(from);
    case "accepted":
    case "heartbeatReply":
    case "wanted":
    case "readIndex":
      return ownerOf(nodes, ballot) === self;
    case "poll":
    case "agree":
      return nodes.includes(from) && nodes.includes(self);
    case "superseded":
      return true;
    // These can come from any epoch, and are handled before.
    case "startEpoch":
    case "getChosen":
    case "chosenSlots":
    case "chosenSnapshot":
      return false;
  }
}

/** The transport checks the structure of a message. */
export function areNumbersPossible(message: Message): boolean {
  switch (message.type) {
    case "prepare":
      return isNumber(message.after);
    case "promise": {
      const { ballot, after, entries, last, chosen } = message;
      if (![after, last, chosen].every(isNumber) || chosen > last) return false;
      if (entries.length === 0 ? after < last : after + entries.length > last) return false;
      // A correct acceptor may report a higher ballot too, in a chosen slot from another node. Then the candidate is superseded. If it
      // delivered that slot at its own ballot, the leader of a ballot in between could replace it after a restart.
      return entries.every((entry) => entry.type === "hole" || (isEntry(entry) && entry.ballot < ballot));
    }
    case "accept":
      if (!isNumber(message.after) || !isNumber(message.chosen) || message.proposals.length === 0) return false;
      return message.proposals.every((proposal, at, { length }) => {
        const isLast = at === length - 1;
        return (
          ballotOf(proposal) === message.ballot && isEntry(proposal) && (isLast || proposal.type !== "configuration")
        );
      });
    case "accepted":
      return isNumber(message.after) && isNumber(message.last);
    case "learn":
      return isNumber(message.chosen);
    case "heartbeat":
      return isNumber(message.chosen) && isNumber(message.round);
    case "heartbeatReply":
      return isNumber(message.held) && isNumber(message.round);
    case "install": {
      const { index, chunk, count } = message;
      return isNumber(index) && index > 0 && isNumber(chunk) && isNumber(count) && chunk < count;
    }
    case "wanted":
      return isNumber(message.index) && isNumber(message.chunk);
    case "getChosen":
      return [message.after, message.snapshot, message.chunks].every(isNumber);
    case "chosenSlots":
      return isNumber(message.after) && message.entries.length > 0 && message.entries.every(isEntry);
    case "chosenSnapshot": {
      const { ballot, index, group, chunk, count } = message;
      if (![index, chunk, count, group.epoch, group.start].every(isNumber) || chunk >= count) return false;
      const isKnown = group.epoch === 0 || areMembers(group);
      return index > 0 && group.start <= index && group.epoch <= epochOf(ballot) && isKnown;
    }
    case "readIndexReply":
      return isNumber(message.index);
    case "poll":
    case "agree":
    case "takeOver":
    case "superseded":
    case "startEpoch":
    case "readIndex":
      return true;
  }
}

function isEntry(entry: Entry): boolean {
  const ballot = ballotOf(entry);
  return isNumber(ballot) && ballot > 0 && (entry.type !== "configuration" || areMembers(entry));
}
