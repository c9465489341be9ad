/**
 * A leader that has handed over stays until the others know that. Until then they send it commands, and if it stopped without
 * refusing these, they could not be repeated: their clients would get an error.
 */

import type { NodeId } from "@quorate/core";
import type { Peers } from "../peers/index.ts";
import type { Clock } from "../shell/clock.ts";
import { connectedOf } from "./connected.ts";
import type { Question } from "./member-words.ts";

type Options = {
  readonly self: NodeId;
  readonly peers: Pick<Peers, "ask" | "status">;
  readonly clock: Clock;
  readonly timeoutMs: number;
};

/** How often a member is asked within the timeout, at most. */
const QUESTIONS_MAX = 25;

/** Resolves when no connected member names this one as its leader, or after the timeout. */
export async function untilOthersKnow({ self, peers, clock, timeoutMs }: Options): Promise<void> {
  const end = clock.now() + timeoutMs;
  const question: Question = { type: "leader" };
  const waitFor = async (peer: NodeId): Promise<void> => {
    while (clock.now() < end) {
      // It may have stopped too, or run an earlier version.
      const leader = await peers.ask(peer, question, end - clock.now()).catch(() => null);
      if (leader !== self) return;
      await new Promise<void>((resolve) => void clock.alarm(clock.now() + timeoutMs / QUESTIONS_MAX, resolve));
    }
  };
  await Promise.all(connectedOf(peers.status()).map(waitFor));
}
