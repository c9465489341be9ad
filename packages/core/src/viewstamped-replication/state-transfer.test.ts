/** "Viewstamped Replication Revisited", sections 4.3 and 5.2: nodes get the state that they lack. */

import { describe, expect, test } from "vitest";
import {
  a,
  after,
  b,
  broadcast,
  c,
  command,
  commit,
  configOf,
  delivered,
  disk,
  doViewChange,
  from,
  getState,
  GROUP,
  leading,
  message,
  newState,
  outputs,
  prepare,
  prepareOk,
  request,
  sent,
  started,
  startView,
  timeout,
} from "../conformance/viewstamped-replication-scenario.ts";

const log = [command(1, "x"), command(1, "y"), command(1, "z")];

describe("state transfer", () => {
  test("in the same view goes on after the last operation, in messages of bounded size", () => {
    const config = configOf(a, { entriesPerMessageMax: 2 });
    const busy = after(config, leading(config), broadcast("x", "y", "z"), from(b, 1, prepareOk(3)));
    const first = after(config, busy, from(c, 1, getState(0)));
    expect(sent(first.effects)).toEqual([[c, message(1, newState(0, log.slice(0, 2), 3, 3))]]);
    const behind = after(configOf(c), started(configOf(c), disk(1, [])), from(a, 1, commit(3, 3, 1)));
    expect(sent(behind.effects)).toEqual([
      [a, message(1, getState(0))],
      [a, message(1, prepareOk(0, 1))],
    ]);
    const half = after(configOf(c), behind, from(a, 1, newState(0, log.slice(0, 2), 3, 3)));
    expect(delivered(half.effects)).toHaveLength(2);
    expect(sent(half.effects)).toEqual([[a, message(1, getState(2))]]);
    const whole = after(configOf(c), half, from(a, 1, newState(2, log.slice(2), 3)));
    expect(sent(whole.effects)).toEqual([[a, message(1, prepareOk(3))]]);
    const next = after(config, first, broadcast("!"));
    expect(sent(next.effects)).toContainEqual([c, message(1, prepare(3, ["!"], 3))]);
  });

  test("takes each part for a heartbeat, and ends although the backup has missed its primary in between", () => {
    const config = configOf(c, { polls: true });
    const asked = after(config, started(config, disk(1, [])), from(b, 2, startView(3, 1)));
    const half = after(config, asked, from(b, 2, newState(0, log.slice(0, 2), 3, 3)));
    expect(half.effects).toContainEqual({ type: "setTimer", timer: "silence" });
    const polling = after(config, half, timeout("silence"));
    expect(polling.state.volatile.role.type).toBe("polling");
    const whole = after(config, polling, from(b, 2, newState(2, log.slice(2), 3)));
    expect(sent(whole.effects)).toEqual([[b, message(2, prepareOk(3))]]);
  });

  test("waits a few heartbeats where messages may just be slow, and not after a reported loss", () => {
    const config = configOf(b, { resendAfterHeartbeats: 2 });
    const backup = started(config, disk(1, []));
    const once = after(config, backup, from(a, 1, commit(1, 0, 1)));
    expect(sent(once.effects)).toEqual([[a, message(1, prepareOk(0, 1))]]);
    expect(sent(after(config, once, from(a, 1, commit(1, 0, 2))).effects)).toContainEqual([a, message(1, getState(0))]);
    // With many reads, their rounds follow each other faster than operations can arrive.
    const reads = [2, 3, 4].map((round) => from(a, 1, commit(1, 0, round, false, false)));
    expect(sent(after(config, once, ...reads).effects)).toEqual([[a, message(1, prepareOk(0, 4))]]);
    expect(sent(after(config, backup, from(a, 1, commit(1, 0, 0, true))).effects)).toEqual([
      [a, message(1, getState(0))],
    ]);
    const reportLoss = (node: typeof a) => request({ type: "reportLoss", node });
    expect(sent(after(configOf(a), leading(), reportLoss(b)).effects)).toEqual([
      [b, message(1, commit(0, 0, 0, true))],
    ]);
    expect(after(configOf(a), leading(), reportLoss(a)).effects).toEqual([]);
    expect(after(config, backup, reportLoss(a)).effects).toEqual([]);
    const asked = after(config, backup, from(a, 1, commit(1, 0, 0, true)), reportLoss(a));
    expect(sent(asked.effects)).toEqual([[a, message(1, getState(0))]]);
  });

  test("does not begin while operations arrive, however many heartbeats overtake them", () => {
    const config = configOf(b, { resendAfterHeartbeats: 2 });
    const heartbeat = (round: number) => from(a, 1, commit(3, 0, round));
    const operation = (after: number) => from(a, 1, prepare(after, ["x"], 0));
    const slow = after(config, started(config, disk(1, [])), heartbeat(1), operation(0), heartbeat(2));
    expect(sent(slow.effects)).toEqual([[a, message(1, prepareOk(1, 2))]]);
    // A repeated operation does not count as progress.
    const stuck = after(config, slow, operation(0), heartbeat(3));
    expect(sent(stuck.effects)).toContainEqual([a, message(1, getState(1))]);
  });

  test("begins with the first answer of a backup that was silent, as one whose disk hung", () => {
    const config = configOf(a, { resendAfterHeartbeats: 64, silentHeartbeats: 3 });
    let busy = after(config, leading(config), broadcast("x"));
    for (let round = 1; round <= 3; round++)
      busy = after(config, busy, timeout("heartbeat"), from(c, 1, prepareOk(1, round)));
    const back = after(config, busy, from(b, 1, prepareOk(0, 3)));
    expect(sent(back.effects)).toEqual([[b, message(1, commit(1, 1, 0, true))]]);
    expect(sent(after(config, back, from(b, 1, prepareOk(0, 3))).effects)).toEqual([]);
  });

  /** The paper deletes y and z at once, and lets this node be normal in view 2. See specs/viewstamped-replication. */
  test("to a later view keeps the log, as one of the earlier view, until the new one is there", () => {
    const config = configOf(c, { resendAfterHeartbeats: 64 });
    const behind = after(config, started(config, disk(1, log, { commitNumber: 1 })), from(b, 2, commit(3, 1, 1)));
    expect(behind.state.durable).toMatchObject({ view: 2, lastNormal: 1, log: disk(1, log).log });
    expect(sent(behind.effects)).toEqual([
      [b, message(2, getState(0))],
      [b, message(2, prepareOk(0, 1))],
    ]);
    const changing = after(config, behind, from(a, 4, { type: "startViewChange" }));
    expect(sent(changing.effects)).toEqual([[a, message(4, doViewChange(1, 3, 1))]]);
    const caughtUp = after(
      config,
      behind,
      from(b, 2, newState(0, [command(1, "x"), command(1, "y"), command(2, "!")], 2)),
    );
    expect(caughtUp.state.durable).toMatchObject({
      lastNormal: 2,
      log: disk(2, [command(1, "x"), command(1, "y"), command(2, "!")]).log,
    });
    expect(sent(caughtUp.effects)).toEqual([[b, message(2, prepareOk(3))]]);
  });

  test("is not answered by a primary that has restarted: others may have operations that were not on its disk", () => {
    const restarted = started(configOf(a), disk(1, log));
    expect(after(configOf(a), restarted, from(c, 1, getState(0)))).toEqual({ state: restarted.state, effects: [] });
  });

  test("ignores answers that begin after the end of the log", () => {
    const behind = after(configOf(c), started(configOf(c), disk(1, [])), from(a, 1, commit(3, 3, 1)));
    const late = after(configOf(c), behind, from(a, 1, newState(2, log.slice(2), 3)));
    expect(late).toEqual({ state: behind.state, effects: [] });
  });

  test("begins with a snapshot, if the sender has compacted what is missing", () => {
    const compact = request({ type: "compact", index: 2, chunks: ["s", "t"] });
    const busy = after(configOf(a), leading(), broadcast("x", "y", "z"), from(b, 1, prepareOk(3)), compact);
    const chunk = (number: number, data: string) =>
      message(1, {
        type: "newSnapshot",
        index: 2,
        indexView: 1,
        group: GROUP,
        chunk: number,
        count: 2,
        data,
        isLast: true,
      });
    const first = after(configOf(a), busy, from(c, 1, getState(0)));
    expect(sent(first.effects)).toEqual([[c, chunk(0, "s")]]);
    const again = after(
      configOf(a),
      first,
      request({ type: "compact", index: 3, chunks: ["u"] }),
      from(c, 1, getState(0, 2, 1)),
    );
    expect(sent(again.effects)).toEqual([[c, chunk(1, "t")]]);

    const receive = (data: ReturnType<typeof chunk>) => ({ type: "receive", from: a, message: data }) as const;
    const behind = after(
      configOf(c),
      started(configOf(c), disk(1, [])),
      from(a, 1, commit(3, 3)),
      from(a, 1, commit(3, 3, 1)),
    );
    const half = after(configOf(c), behind, receive(chunk(0, "s")));
    expect(sent(half.effects)).toEqual([[a, message(1, getState(0, 2, 1))]]);
    const whole = after(configOf(c), half, receive(chunk(1, "t")));
    expect(outputs(whole.effects)).toEqual([{ type: "restore", index: 2, chunks: ["s", "t"] }]);
    expect(sent(whole.effects)).toEqual([[a, message(1, getState(2))]]);
    const late = after(configOf(c), whole, receive(chunk(0, "s")), receive(chunk(1, "t")));
    expect(late).toEqual({ state: whole.state, effects: [] });
  });

  test("keeps operations behind a snapshot that the log contains: they may be acknowledged", () => {
    const behind = after(configOf(c), started(configOf(c), disk(1, log)), from(b, 2, commit(3, 3, 1)));
    const chunk = {
      type: "newSnapshot",
      index: 2,
      indexView: 1,
      group: GROUP,
      chunk: 0,
      count: 1,
      data: "s",
      isLast: true,
    } as const;
    const { state, effects } = after(configOf(c), behind, from(b, 2, chunk));
    expect(state.durable.log).toEqual(disk(1, log).log);
    expect(delivered(effects)).toEqual([
      [1, "x"],
      [2, "y"],
    ]);
    expect(sent(effects)).toEqual([[b, message(2, getState(2))]]);
  });
});

describe("a node that has lost its disk", () => {
  const config = configOf(c, { disk: 1 });
  const response = (view: number, disks = [0, 0, 1]) => [view, { type: "recoveryResponse", disk: 1, disks }] as const;

  test("asks all others until it has recovered, and takes part in nothing", () => {
    const lost = started(config);
    const ask = [a, b].map((to) => [to, message(0, { type: "recovery", disk: 1 })]);
    expect(sent(lost.effects)).toEqual(ask);
    expect(sent(after(config, lost, timeout("heartbeat")).effects)).toEqual(ask);
    const others = [from(a, 1, prepare(0, ["x"])), from(b, 2, startView(0, 0)), timeout("silence")];
    expect(after(config, lost, ...others).state).toBe(lost.state);
  });

  test("asks for the log again only after `resendAfterHeartbeats` without a part", () => {
    const slow = configOf(c, { disk: 1, resendAfterHeartbeats: 3 });
    const beat = [from(b, ...response(1)), from(a, ...response(1))];
    const place = { index: 3, indexView: 1, group: GROUP, chunk: 0, count: 3 };
    const chunk = [from(a, 1, { type: "newSnapshot", ...place, data: "first", isLast: false })];
    let step = started(slow);
    const questions = [beat, beat, beat, chunk, beat, beat, beat].map(
      (inputs) => inputs.flatMap((input) => sent((step = after(slow, step, input)).effects)).length,
    );
    expect(questions).toEqual([1, 0, 0, 0, 0, 0, 1]);
  });

  test("is answered by nodes that are normal, and by a primary only if it leads", () => {
    const ask = from(c, 0, { type: "recovery", disk: 1 });
    const backup = after(configOf(b), started(configOf(b), disk(1, log)), ask);
    expect(backup.state.durable.disks).toEqual([0, 0, 1]);
    expect(sent(backup.effects)).toEqual([[c, message(...response(1))]]);
    const changing = started(configOf(b), { ...disk(1, log), view: 3 });
    expect(sent(after(configOf(b), changing, ask).effects)).toEqual([]);
    expect(sent(after(configOf(a), started(configOf(a), disk(1, log)), ask).effects)).toEqual([]);
    expect(sent(after(configOf(a), leading(), ask).effects)).toEqual([[c, message(...response(1))]]);
  });

  test("gets the log of the latest primary that a majority knows, and is normal then", () => {
    const asked = after(config, started(config), from(b, ...response(1)), from(a, ...response(1)));
    expect(sent(asked.effects)).toEqual([[a, message(1, getState(0))]]);
    const { state, effects } = after(config, asked, from(a, 1, newState(0, log, 2)));
    expect(state.durable).toEqual(disk(1, log, { commitNumber: 2, disks: [0, 0, 1] }));
    expect(sent(effects)).toEqual([[a, message(1, prepareOk(3))]]);
    const later = after(config, started(config), from(b, ...response(2)), from(a, ...response(1)));
    expect(sent(later.effects)).toEqual([[b, message(2, getState(0))]]);
  });

  test("takes the log only from the primary of the view that it has chosen", () => {
    const first = after(config, started(config), from(b, ...response(1)), from(a, ...response(1)));
    const later = after(config, first, from(b, ...response(4)), from(a, ...response(4)));
    expect(sent(later.effects)).toEqual([[a, message(4, getState(0))]]);
    expect(after(config, later, from(a, 1, newState(0, log)))).toEqual({ state: later.state, effects: [] });
  });

  test("is not confused with an earlier loss", () => {
    const known = started(configOf(b), disk(1, log, { disks: [0, 0, 2] }));
    expect(after(configOf(b), known, from(c, 0, { type: "recovery", disk: 1 })).state).toBe(known.state);
    const again = started(configOf(c, { disk: 2 }));
    expect(after(configOf(c, { disk: 2 }), again, from(a, ...response(1))).state).toBe(again.state);
  });

  test("no longer counts in view changes with messages from before", () => {
    const next = { ...disk(1, [], { disks: [0, 0, 1] }), view: 2 };
    const old = after(configOf(b), started(configOf(b), next), from(c, 2, doViewChange(1)));
    expect(old.state.volatile.role.type).toBe("changing");
    const valid = after(configOf(b), old, from(c, 2, doViewChange(1, 0, 0, [0, 0, 1])));
    expect(valid.state.volatile.role.type).toBe("primary");
  });
});
