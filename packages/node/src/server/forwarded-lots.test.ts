/** A leader without memory for long commands refuses their lots. */

import { expect, test, vi } from "vitest";
import { LONG_REQUEST_BYTES } from "../memory.ts";
import { FakeClock } from "../shell/fake-clock.ts";
import { ForwardedLots, TOO_LONG } from "./forwarded-lots.ts";
import { own, Rig, settled } from "./testing/proposals-rig.ts";

const long = "v".repeat(LONG_REQUEST_BYTES);

test("the short commands of such a lot are sent again, without the long ones that have come since", async () => {
  const { proposals, forwarded, clock } = new Rig({ pendingMax: 10, lotBytes: 100_000, unansweredBytesMax: () => 1e6 });
  const refused = proposals.propose(long);
  for (const command of ["a", "b"]) void proposals.propose(command);
  proposals.gather(false);
  forwarded[0]?.verdict.resolve({ type: "refused", reason: TOO_LONG });
  await expect(refused).rejects.toMatchObject({ fault: "tooManyRequests" });
  await settled();
  void proposals.propose(long);
  clock.advance(10);
  proposals.gather(false);
  expect(forwarded.map(({ commands }) => commands.map(({ number }) => number))).toEqual([[1, 2, 3], [2, 3], [4]]);
});

test("a lot is not refused if it is only long with the origins of its commands", () => {
  const lots = new ForwardedLots({ clock: new FakeClock(), timeoutMs: 1_000, lotBytes: 1, waitingBytesMax: () => 0 });
  const answer = vi.fn();
  lots.add({ commands: [own(1, long.slice(20))], answer, forget: vi.fn() });
  expect(answer).not.toHaveBeenCalled();
  lots.add({ commands: [own(2, long)], answer, forget: vi.fn() });
  expect(answer).toHaveBeenCalledWith({ type: "refused", reason: TOO_LONG });
});
