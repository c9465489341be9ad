/**
 * Finds out whether this member's data directory is an older copy, which lacks entries that the member had acknowledged.
 *
 * Within a term, a member's log keeps everything that it has acknowledged to the leader. So the leader is asked for the last such
 * entry when this member first follows it. A leader that was elected since does not know that entry, and then nothing shows.
 */

import type { NodeId } from "@quorate/core";
import { replacing } from "../replacing.ts";
import { PeerError } from "../peers/index.ts";
import type { Peers } from "../peers/index.ts";
import type { ProtocolView } from "../protocols/index.ts";
import type { Clock } from "../shell/clock.ts";
import type { MemberId } from "../store/types.ts";
import type { Replication } from "./replication-types.ts";
import { answers } from "./member-words.ts";
import type { Question } from "./member-words.ts";

export class OlderCopyError extends Error {
  constructor(
    memberId: MemberId,
    witness: MemberId,
    lost: { readonly from: number; readonly through: number },
    isFixed = false,
    hasLed = false,
  ) {
    const first = hasLed ? "let another one lead (quorate failover). Then " : "";
    super(
      `The data directory of the member ${memberId} is an older copy: it lacks the entries ${lost.from} to ${lost.through}, which the ` +
        `member had acknowledged to ${witness}. Such a member can lose the cluster's data: ${first}${replacing("it", isFixed)}.`,
    );
    this.name = "OlderCopyError";
  }
}

type Options = {
  readonly self: MemberId;
  readonly peers: Pick<Peers, "ask">;
  readonly clock: Pick<Clock, "now">;
  readonly timeoutMs: number;
  /** The time before a question without an answer is repeated: a member hears from its leader before it can ask it. */
  readonly retryMs: number;
  readonly replication: () => Pick<Replication, "view" | "keepsAcknowledged" | "hasFixedMembers">;
  readonly onFound: (error: OlderCopyError) => void;
};

export class OlderCopyCheck {
  readonly #options: Options;
  /** When to ask the next time. One answer is enough: from then on, only this process writes the directory. */
  #askAt = 0;

  constructor(options: Options) {
    this.#options = options;
  }

  /** Called after each turn of the protocol. */
  onTurn({ leader }: ProtocolView): void {
    if (leader === null || this.#askAt === Infinity) return;
    const { self, clock, replication } = this.#options;
    if (leader === self || clock.now() < this.#askAt || !replication().keepsAcknowledged) return;
    this.#askAt = Infinity;
    void this.#compare(leader).then((isDone) => {
      if (!isDone) this.#askAt = clock.now() + this.#options.retryMs;
    });
  }

  /** Resolves to false if the leader has to be asked again. */
  async #compare(leader: NodeId): Promise<boolean> {
    const { self, peers, timeoutMs, replication, onFound } = this.#options;
    const question: Question = { type: "acknowledged" };
    try {
      const answer = answers.acknowledged(await peers.ask(leader, question, timeoutMs));
      const { term, lastIndex } = replication().view;
      if (answer?.term !== term) return false;
      if (lastIndex < answer.index) {
        const lost = { from: lastIndex + 1, through: answer.index };
        onFound(new OlderCopyError(self, leader, lost, replication().hasFixedMembers));
      }
      return true;
    } catch (error) {
      // Leaders of earlier versions don't know the question.
      return error instanceof PeerError && error.code === "refused";
    }
  }
}
