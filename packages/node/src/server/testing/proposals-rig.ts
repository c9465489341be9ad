/** A member's proposals, with a leader and a clock that the test controls. */

import { nodeId } from "@quorate/core";
import type { NodeId } from "@quorate/core";
import { FakeClock } from "../../shell/fake-clock.ts";
import type { Addressed } from "../command-origin.ts";
import { Proposals } from "../proposals.ts";
import type { ProposalsOptions } from "../proposals-types.ts";
import type { ForwardVerdict } from "../taken-lots.ts";

export const leader: NodeId = nodeId("leader");

type Limits = { readonly pendingMax: number; readonly lotBytes: number } & Partial<ProposalsOptions<string>>;

export class Rig {
  readonly clock: FakeClock = new FakeClock();
  leader: NodeId | null = leader;
  wakes = 0;
  isOverloaded = false;
  /** The numbers of commands for which admission was asked. */
  readonly asked: number[] = [];
  readonly forwarded: {
    readonly to: NodeId;
    readonly commands: readonly Addressed<string>[];
    readonly verdict: PromiseWithResolvers<Verdict>;
  }[] = [];
  readonly reads: { resolve: () => void; reject: (error: Error) => void }[] = [];
  readonly proposals: Proposals<string, string>;

  constructor({ pendingMax, lotBytes, ...others }: Limits = { pendingMax: 3, lotBytes: 1_000 }) {
    this.proposals = new Proposals({
      origin: "self/1",
      clock: this.clock,
      timeoutMs: 1_000,
      pendingMax,
      pendingBytesMax: () => 10 * lotBytes,
      lotBytes,
      unansweredBytesMax: () => 6_000,
      retryMs: 10,
      verdictMs: 100,
      forward: (to, commands) => {
        const verdict = Promise.withResolvers<Verdict>();
        this.forwarded.push({ to, commands, verdict });
        return verdict.promise;
      },
      wake: () => {
        this.wakes += 1;
      },
      leader: () => this.leader,
      admits: (count) => {
        this.asked.push(count);
        return !this.isOverloaded;
      },
      isUpkeep: (command) => command.startsWith("upkeep"),
      linearize: () => new Promise((resolve, reject) => this.reads.push({ resolve, reject })),
      ...others,
    });
  }

  /** Answers the linearizable reads. */
  async catchUp(): Promise<void> {
    await settled();
    for (const { resolve } of this.reads.splice(0)) resolve();
    await settled();
  }
}

type Verdict = ForwardVerdict | { readonly type: "unsent" };
export const own = (number: number, command: string): Addressed<string> => ({ origin: "self/1", number, command });

/** Waits until settled promises have been handled. */
export const settled = (): Promise<void> => new Promise((resolve) => setImmediate(resolve));
