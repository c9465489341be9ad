import { expect, test } from "vitest";
import { ArrivalRoom } from "./arrival-room.ts";

const STALLED_MS = 1_000;
const BYTES = 100_000;

/** A room for three requests, with a clock of its own. */
function roomForThree() {
  const clock = { ms: 0 };
  const room = new ArrivalRoom(3 * BYTES, STALLED_MS, () => clock.ms);
  const evicted: string[] = [];
  const begin = (name: string, bytes = BYTES) => {
    const tenant = { evict: () => void evicted.push(name) };
    room.hold(tenant, bytes, 1);
    return tenant;
  };
  return { clock, room, evicted, begin };
}

test("only stalled requests are evicted, the oldest first, and only as many as necessary", () => {
  const { clock, room, evicted, begin } = roomForThree();
  const [slow, trickling] = [begin("slow"), begin("trickling"), begin("silent")];
  clock.ms = STALLED_MS - 1;
  room.hold(slow, BYTES, 5_000);
  room.hold(trickling, BYTES, 2);
  expect(() => begin("early")).toThrow("tooManyRequests");

  clock.ms = STALLED_MS;
  begin("first");
  expect(evicted).toEqual(["trickling"]);
  begin("second");
  expect(() => begin("third")).toThrow("tooManyRequests");
  expect(evicted).toEqual(["trickling", "silent"]);
});

test("a request that is alone may be larger than the room", () => {
  const { room, begin } = roomForThree();
  const large = begin("large", 4 * BYTES);
  room.hold(large, 5 * BYTES, BYTES);
  expect(() => begin("other")).toThrow("tooManyRequests");
  room.release(large);
  expect(() => [begin("a"), begin("b"), begin("c")]).not.toThrow();
});
