/** The cases of `npm run bench:node -- --catch-up`, and its table. */

export type CatchUpCase = {
  readonly name: string;
  /** What the member has missed, and whether the others have cut that from their logs. */
  readonly values: number;
  readonly valueBytes: number;
  readonly needsSnapshot: boolean;
  /** The delay and the limit of its line in each direction. */
  readonly line: { readonly ms: number; readonly bytesPerSecond: number | null };
  /** Whether the line breaks for some seconds, when it has carried three quarters. */
  readonly breaks: boolean;
};

export type CaughtUp = {
  readonly ms: number;
  /** The bytes that the line has carried, divided by those of the missed values. */
  readonly copies: number;
  /** Of a put at the leader. */
  readonly longestWaitMs: number;
  readonly isLeaderKept: boolean;
};

/** A case is given up after this time. */
export const CATCH_UP_MS_MAX = 90_000;

const FAR = { values: 20_000, valueBytes: 1_000, line: { ms: 50, bytesPerSecond: null }, breaks: false };
const NARROW = { values: 8, valueBytes: 1_400_000, line: { ms: 10, bytesPerSecond: 500_000 }, breaks: false };

export const CATCH_UP_CASES: readonly CatchUpCase[] = [
  { ...FAR, name: "far, log", needsSnapshot: false },
  { ...FAR, name: "far, snapshot", needsSnapshot: true },
  { ...NARROW, name: "narrow, log", needsSnapshot: false },
  { ...NARROW, name: "narrow, snapshot", needsSnapshot: true },
  { ...FAR, name: "broken, snapshot", needsSnapshot: true, breaks: true },
];

export const CATCH_UP_HEAD: string = `\
A member catches up while a client writes. Copies are the bytes on its line for each byte of a missed value.
  far     20,000 values of 1 kB, with a round trip of 100 ms
  narrow  8 values of 1.4 MB at 500 kB/s, which take 22.4 s at least
  broken  as far, and the line is down for some seconds after three quarters

${rowOf("case", "protocol", ["seconds", "copies", "longest put", "leader"])}`;

export function catchUpRow(name: string, protocol: string, { ms, copies, ...cluster }: CaughtUp): string {
  return rowOf(name, protocol, [
    ms >= CATCH_UP_MS_MAX ? `over ${CATCH_UP_MS_MAX / 1_000}` : (ms / 1_000).toFixed(1),
    copies.toFixed(2),
    `${cluster.longestWaitMs.toFixed(0)} ms`,
    cluster.isLeaderKept ? "stays" : "changes",
  ]);
}

function rowOf(name: string, protocol: string, cells: readonly string[]): string {
  return `${name.padEnd(18)}${protocol.padEnd(23)}${cells.map((cell) => cell.padStart(13)).join("")}`;
}
