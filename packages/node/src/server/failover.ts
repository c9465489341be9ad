/** Failover by an operator, for protocols that don't replace a lost leader by themselves. */

import type { PeerStatus } from "../peers/index.ts";
import type { Clock } from "../shell/clock.ts";
import { MemberError } from "./backend.ts";
import type { Backend } from "./backend.ts";
import type { Replication } from "./replication-types.ts";

export type FailoverOptions = {
  readonly replication: Pick<Replication, "failover" | "followers" | "view">;
  readonly onLeaderChange: Backend["onLeaderChange"];
  readonly peers: readonly Pick<PeerStatus, "isConnected">[];
  readonly isAdmitted: boolean;
  readonly clock: Clock;
  readonly timeoutMs: number;
};

/**
 * Asks the protocol to replace the leader, and waits for a new one.
 *
 * Without a majority nothing is asked. The protocol would otherwise go on until it reaches one, and replace a leader that works.
 *
 * @throws MemberError (by rejection)
 */
export async function failover(options: FailoverOptions): Promise<void> {
  const { replication, onLeaderChange, peers, clock, timeoutMs } = options;
  const { voters, term } = replication.view;
  if (replication.followers() !== null) throw new MemberError("leaderAsked");
  const reachable = peers.filter(({ isConnected }) => isConnected).length + 1;
  if (reachable <= voters.length / 2) throw new MemberError("noMajority");
  // Its connections carry no messages of the protocol yet.
  if (!options.isAdmitted) throw new MemberError("notAdmitted");
  if (!replication.failover()) throw new MemberError("electsItself");
  await new Promise<void>((resolve, reject) => {
    const end = (finish: () => void): void => {
      stop();
      cancel();
      finish();
    };
    const cancel = clock.alarm(clock.now() + timeoutMs, () => {
      end(() => reject(new MemberError("timeout")));
    });
    const stop = onLeaderChange((leader) => {
      if (leader !== null && replication.view.term > term) end(resolve);
    });
  });
}
