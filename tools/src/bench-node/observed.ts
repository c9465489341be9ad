/** Observes a member during a job, and makes a line of a table from that. */

import { errorText } from "@quorate/core/words";
import { OtherClient } from "./other-client.ts";
import type { Kind, Memory, Servers } from "./servers.ts";
import { watchStolenTime } from "./stolen-time.ts";

export type Observed = {
  readonly seconds: number;
  readonly processorSeconds: number;
  /** The longest wait of another client for a put to succeed, in milliseconds. Null if there was none. */
  readonly pauseMs: number | null;
  /** Null for etcd, which has no event loop. */
  readonly turnMs: number | null;
  readonly memory: Memory | null;
  readonly stolenPercent: number;
  /** Why the job was not carried out, or null. */
  readonly error: string | null;
};

const COLUMNS = ["seconds", "processor s", "pause ms", "turn ms", "memory MiB", "+ files MiB", "stolen %"];

export const HEAD: string = "".padEnd(48) + COLUMNS.map((column) => column.padStart(12)).join("");

export function labelOf(kind: Kind, name: string): string {
  return `${kind}: ${name}`;
}

export function lineOf(kind: Kind, name: string, seen: Observed): string {
  const { seconds, processorSeconds, pauseMs, turnMs, memory, stolenPercent, error } = seen;
  const label = labelOf(kind, name).padEnd(48);
  if (error !== null) return `${label}  ${error}`;
  const rest = [pauseMs, turnMs, memory?.own ?? null, memory?.files ?? null, stolenPercent].map(wholeOf);
  return `${label}${[seconds.toFixed(2), processorSeconds.toFixed(2), ...rest].map((text) => text.padStart(12)).join("")}`;
}

function wholeOf(figure: number | null): string {
  return figure === null ? "-" : figure.toFixed(0);
}

/** Observes the member `place` during `act`, and a client of the member `asked`. */
export async function observed(
  servers: Servers,
  place: number,
  asked: number,
  act: () => Promise<void>,
): Promise<Observed> {
  const other = await OtherClient.start(servers.endpoints[asked] ?? "");
  // Reading the value resets it.
  await servers.longestTurnMs(place);
  const [start, processorBefore] = [performance.now(), servers.processorSeconds(place)];
  const stolenPercent = watchStolenTime();
  const error = await act().then(
    () => null,
    (reason: unknown) => errorText(reason),
  );
  const seconds = (performance.now() - start) / 1_000;
  const pauseMs = await other.stop();
  return {
    seconds,
    processorSeconds: servers.processorSeconds(place) - processorBefore,
    pauseMs,
    turnMs: await servers.longestTurnMs(place),
    memory: servers.memoryOf(place),
    stolenPercent: stolenPercent(),
    error,
  };
}
