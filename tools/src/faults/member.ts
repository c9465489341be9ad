/**
 * Runs one member in its own process for the harness: the same node as `quorate serve`, with all options in one argument, and
 * with the same exit codes.
 */

import { endOf, startNode } from "@quorate/node";
import type { NodeOptions } from "@quorate/node";

const options: NodeOptions = JSON.parse(process.argv[2] ?? "{}");

const say = (details: object, message: string): void => {
  process.stderr.write(`${JSON.stringify({ time: new Date().toISOString(), message, ...details })}\n`);
};

function end(error: unknown): never {
  const { exitCode, message } = endOf(error);
  say({ exitCode }, message);
  process.exit(exitCode);
}

process.on("uncaughtException", end);
// The harness has ended.
process.on("disconnect", () => process.exit(1));
process.on("message", () => {
  // The only message is a request for the time.
  process.send?.({ type: "time", wallMs: Date.now() });
});

/** The exports that `packages/node/bin/stored-code.cjs` expects. This program changes none of V8's settings for its start. */
export const serving: Promise<{ readonly isRestart: boolean }> = start().catch(end);
export const withUsualFlags = <T>(act: () => T): T => act();

async function start(): Promise<{ readonly isRestart: boolean }> {
  const node = await startNode(options, {
    log: { debug: () => undefined, info: say, warn: say },
    member: {
      onLeader: (leader, term) => {
        say({ leader, term }, "leader");
      },
      onApplied: () => undefined,
      onProposal: () => undefined,
      onSlowApply: () => undefined,
      onApplyFailed: () => undefined,
      onReadFailed: () => undefined,
      onFlush: () => undefined,
      onPause: (ms) => {
        say({ ms }, "paused");
      },
      onHung: (isHung) => {
        say({ isHung }, "hung");
      },
      onStrange: (what, details) => {
        say(details, what);
      },
      onSetback: (what, error) => {
        say({ error: String(error) }, what);
      },
    },
    api: { onCall: () => undefined, onReceived: () => undefined, onSent: () => undefined },
  });
  process.send?.({ type: "up", memberId: node.member.memberId });
  process.on("SIGTERM", () => {
    void node.stop().then(() => process.exit(0));
  });
  node.failed.then(end, end);
  return { isRestart: false };
}
