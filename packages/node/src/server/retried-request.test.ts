/** A request of a session may be too much for the store by the time that it is sent again. */

import { expect, onTestFinished, test } from "vitest";
import { memoryShares } from "../memory.ts";
import { peerLimits } from "../peers/index.ts";
import { raftRunnable } from "../protocols/raft.ts";
import { del, get, put, txn } from "../store/testing/requests.ts";
import type { ClientCommand, SessionRequest } from "../store/types.ts";
import { wholeMembers } from "./testing/members-rig.ts";

test("a retry gets the first answer, although the request would now read too much", async () => {
  const { trio, memberOf } = wholeMembers(raftRunnable);
  onTestFinished(() => trio.stop());
  const [leader] = await trio.led();
  const propose = async (command: ClientCommand) =>
    (await Promise.all([memberOf(leader).propose(command), trio.pass(200)]))[0];
  const opened = await propose({ type: "sessionOpen", nonce: "0123456789abcdef", limits: null });
  const client = opened.ok && opened.value.type === "sessionOpened" ? opened.value.client : "";
  const value = "v".repeat(1_000_000);
  const failure = Array.from({ length: memoryShares().answerBytes / value.length + 2 }, () => get("growing"));
  const command = { type: "txn", compare: [], success: [put("key", "once")], failure } as const;
  const request: SessionRequest = { type: "sessionRequest", client, sequence: 1, acknowledged: 1, command };

  const first = await propose(request);
  await propose(put("growing", value));
  expect(first.ok).toBe(true);
  expect(await propose(request)).toEqual(first);
  const other = { ...request, command: { ...command, success: [] } };
  expect(await propose(other)).toMatchObject({ error: "sequenceReused" });
  const long = { ...request, command: put("key", "v".repeat(peerLimits.frameMax)) };
  await expect(propose(long)).rejects.toMatchObject({ fault: "tooLarge" });
  await expect(propose({ ...request, sequence: 2 })).rejects.toMatchObject({ fault: "tooMuchData" });
  await expect(propose({ ...request, client: `${client}0` })).rejects.toMatchObject({ fault: "tooMuchData" });
});

test("a request whose long result has no room is refused without any effect", async () => {
  const { trio, memberOf } = wholeMembers(raftRunnable);
  onTestFinished(() => trio.stop());
  const [leader] = await trio.led();
  const propose = async (command: ClientCommand, hasRoom = false) => {
    const proposed = memberOf(leader).propose(command, null, () => hasRoom);
    return (await Promise.all([proposed.catch(({ fault }) => fault), trio.pass(500)]))[0];
  };
  for (const key of "abcde") await propose(put(key, "v".repeat(1_000_000)));
  const { revision } = leader.store;
  const reading = txn([put("key", "v"), get("a", "f")]);
  expect([await propose(reading), await propose(del("a", "f", true))]).toEqual(["tooManyRequests", "tooManyRequests"]);
  expect(await propose(reading, true)).toMatchObject({ ok: true, revision: revision + 1 });
  // These results are short.
  expect(await propose(txn([put("key", "v"), get("a")]))).toMatchObject({ ok: true });
  expect(await propose(del("a", "f"))).toMatchObject({ ok: true });
});
