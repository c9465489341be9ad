/** Decides which of a protocol's timers wait for a slow or broken line, or for slow disks. To the protocol, they fire late. */

import type { NodeId, Signature, State } from "@quorate/core";
import type { Runnable } from "../protocols/runnable.ts";
import { FailedElections } from "./failed-elections.ts";
import { QueuedHeartbeats } from "./queued-heartbeats.ts";
import { SlowBallots } from "./slow-ballots.ts";
import type { SlowBallotsOptions } from "./slow-ballots.ts";
import { StalledSnapshot } from "./stalled-snapshot.ts";
import type { StalledSnapshotOptions } from "./stalled-snapshot.ts";

export type HeldTimersOptions<S extends Signature> = StalledSnapshotOptions<S> &
  Pick<SlowBallotsOptions<S>, "lines" | "tellSlow"> & {
    readonly runnable: Pick<Runnable<S>, "ballots" | "takeover" | "stretchesTimers">;
    readonly onStretch: (stretch: number) => void;
  };

export class HeldTimers<S extends Signature> {
  /** Null if the protocol has no ballots. */
  readonly ballots: SlowBallots<S> | null;
  /** Null if the protocol's timers keep their lengths. */
  readonly elections: FailedElections | null;
  readonly #snapshot: StalledSnapshot<S>;
  readonly #heartbeats: QueuedHeartbeats<S> | null;

  constructor({ runnable, setup, clock, lines, tellSlow, onStretch }: HeldTimersOptions<S>) {
    const { ballots, takeover } = runnable;
    const { heartbeatMs, electionMs } = setup;
    this.ballots =
      ballots === undefined ? null : new SlowBallots({ ballots, lines, heartbeatMs, electionMs, clock, tellSlow });
    this.elections = runnable.stretchesTimers === true ? new FailedElections(electionMs, clock, onStretch) : null;
    this.#snapshot = new StalledSnapshot({ runnable, setup, clock });
    this.#heartbeats = takeover === undefined ? null : new QueuedHeartbeats({ takeover, setup, lines, clock });
  }

  /** Called for each message to another member. Calls `send`, unless it is the copy of one that a timer waits for. */
  pass(to: NodeId, message: S["message"], send: () => void): void {
    if (this.ballots === null) send();
    else this.ballots.pass(to, message, send);
  }

  /** Called for each message of another member. */
  onHeard(from: NodeId, leader: NodeId | null): void {
    this.ballots?.onHeard(from);
    this.elections?.onHeard();
    this.#snapshot.onHeard(from === leader);
    if (from === leader) this.#heartbeats?.onLeaderHeard();
  }

  /** Called when a timer is due. Returns whether it should begin again instead of firing. */
  holds(timer: S["timer"], state: State<S>): boolean {
    return (
      this.ballots?.holds(timer) === true ||
      this.#snapshot.holds(timer, state) ||
      this.#heartbeats?.holds(timer, state) === true
    );
  }
}
