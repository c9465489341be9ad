/** The chunks of a snapshot that contain sessions. */

import * as fc from "fast-check";
import { expect, test } from "vitest";
import { sizeOf } from "../plain/size.ts";
import type { MachineSignature } from "./machine.ts";
import { fromSessionChunks, toSessionChunks } from "./session.ts";
import type { Session } from "./session.ts";

interface Words extends MachineSignature {
  readonly result: string;
}

const [SESSIONS_MAX, BYTES_MAX] = [128, 256 * 1024];

/** Many sessions, some with large results. */
const lists: fc.Arbitrary<readonly Session<Words>[]> = fc
  .array(fc.oneof({ arbitrary: fc.constant(0), weight: 9 }, fc.nat(120_000), fc.constant(300_000)), {
    maxLength: 400,
    size: "max",
  })
  .map((lengths) =>
    lengths.map((length, session) => ({
      session,
      acknowledged: 0,
      results: length === 0 ? [] : [{ sequence: 0, result: "x".repeat(length) }],
    })),
  );

function bytesOf(sessions: readonly Session<Words>[]): number {
  return sessions.reduce((sum, { results }) => sum + sizeOf(results), 0);
}

test("chunks contain all sessions in order, as many in each as the limits allow", async () => {
  const property = fc.property(lists, (sessions) => {
    const chunks = toSessionChunks(sessions);
    expect(fromSessionChunks<Words>([...chunks, "rest"])).toEqual([sessions, ["rest"]]);
    for (const [at, { sessions: held }] of chunks.entries()) {
      expect(held.length <= SESSIONS_MAX && (held.length <= 1 || bytesOf(held) <= BYTES_MAX)).toBe(true);
      const [next] = chunks[at + 1]?.sessions ?? [];
      if (next !== undefined) expect(held.length === SESSIONS_MAX || bytesOf([...held, next]) > BYTES_MAX).toBe(true);
    }
  });
  await fc.assert(property, { numRuns: 100 });
});
