import { expect, test } from "vitest";
import { nodeId } from "../protocol.ts";
import { asSnapshot } from "./progress.ts";
import { afterHeartbeat } from "./silence.ts";

const sent = { index: 5, epoch: 1, chunks: ["a", "b"] };
const progress = asSnapshot({ node: nodeId("b"), match: 0, round: 0, silent: 3 }, sent);

test.each([
  [{ resendAfterHeartbeats: 4 }, 5, "snapshot"],
  [{ resendAfterHeartbeats: 4 }, 9, "probe"],
  [{ resendAfterHeartbeats: 5 }, 9, "snapshot"],
  [{}, 5, "probe"],
])("after four silent heartbeats with %o, and the latest snapshot at %i: %s", (limits, index, type) => {
  expect(afterHeartbeat({ silentHeartbeats: 2, ...limits }, progress, { ...sent, index }).type).toBe(type);
});
