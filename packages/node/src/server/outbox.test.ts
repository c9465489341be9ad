import { setImmediate as turn } from "node:timers/promises";
import { nodeId } from "@quorate/core";
import { expect, onTestFinished, test, vi } from "vitest";
import { Outbox } from "./outbox.ts";

const [lagging, other] = [nodeId("lagging"), nodeId("other")];

/** Sending a message takes 3 ms. */
function open(failing: number | null = null, areChunks = false) {
  const sent: string[] = [];
  const failures: unknown[] = [];
  const outbox = new Outbox<number>({
    send: (to, message) => {
      if (message === failing) throw new Error("The page is damaged.");
      sent.push(`${to} ${message}`);
    },
    isChunk: () => areChunks,
    now: () => 3 * sent.length,
    onFailure: (error) => void failures.push(error),
  });
  for (let message = 1; message <= 7; message++) outbox.send(lagging, message);
  return { outbox, sent, failures };
}

test("many messages leave in several turns, in order, and later ones don't overtake them", async () => {
  const { outbox, sent } = open();
  const counts = [sent.length];
  await turn();
  outbox.send(lagging, 8);
  counts.push(sent.length);
  await turn();
  counts.push(sent.length);
  expect(counts).toEqual([3, 6, 8]);
  expect(sent).toEqual([1, 2, 3, 4, 5, 6, 7, 8].map((message) => `lagging ${message}`));
});

test("chunks of a snapshot have shorter slices", () => {
  expect(open(null, true).sent).toEqual(["lagging 1"]);
});

test("a few messages in each turn never wait", async () => {
  const { outbox, sent } = open();
  for (let at = 0; at < 3; at++) await turn();
  for (let at = 0; at < 10; at++, await turn()) {
    const before = sent.length;
    outbox.send(lagging, 1);
    outbox.send(lagging, 2);
    expect(sent).toHaveLength(before + 2);
  }
});

test("a member that lags does not delay another", () => {
  const { outbox, sent } = open();
  outbox.send(other, 1);
  expect(sent.at(-1)).toBe("other 1");
  outbox.stop();
});

test("messages that wait don't depend on another event for their turn", () => {
  const turns = vi.spyOn(globalThis, "setImmediate");
  onTestFinished(() => turns.mockRestore());
  const { outbox } = open();
  expect(turns.mock.results.at(-1)?.value.hasRef()).toBe(true);
  outbox.stop();
});

test("nothing leaves after a stop", async () => {
  const { outbox, sent } = open();
  outbox.stop();
  outbox.send(other, 1);
  await turn();
  expect(sent).toHaveLength(3);
});

test("an error in a later turn is reported once, and the messages after it don't leave", async () => {
  const { sent, failures } = open(5);
  await turn();
  await turn();
  expect(sent).toHaveLength(4);
  expect(failures).toEqual([new Error("The page is damaged.")]);
});
