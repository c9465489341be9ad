import { expect, test } from "vitest";
import { WaitingStreams } from "./waiting-streams.ts";

test("a long answer gets its turn although short ones could take all the room", () => {
  const sent: number[] = [];
  let room = 0;
  const waiting = new WaitingStreams(() => sent.length < room);
  for (const queuedBytes of [1_000_000, 1, 2]) waiting.add({ queuedBytes, pump: () => void sent.push(queuedBytes) });
  for (room = 1; room <= 3; room++) waiting.pump();
  expect(sent).toEqual([1, 1_000_000, 2]);
});

test("room for one frame does not cause a search through all long answers", () => {
  let [room, looks] = [0, 0];
  const waiting = new WaitingStreams(() => room > 0);
  for (let count = 0; count < 1_000; count++) {
    waiting.add({
      get queuedBytes(): number {
        looks += 1;
        return 1_000_000;
      },
      pump: () => {
        room--;
      },
    });
  }
  [room, looks] = [1, 0];
  waiting.pump();
  expect(room).toBe(0);
  expect(looks).toBeLessThan(10);
});
