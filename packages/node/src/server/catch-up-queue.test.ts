import { expect, test } from "vitest";
import { put } from "../store/testing/requests.ts";
import { CatchUpQueue } from "./catch-up-queue.ts";

test("only so much waits at once, and what has failed makes room", async () => {
  const queue = new CatchUpQueue(25_000);
  const wait = () => queue.wait(put("key", "v".repeat(10_000)), () => Promise.reject(new Error("no leader")));
  for (let round = 0; round < 2; round++) {
    const errors = await Promise.all([wait(), wait(), wait()].map((one) => one.catch((error) => error)));
    expect(errors).toMatchObject([{ message: "no leader" }, { message: "no leader" }, { fault: "tooManyRequests" }]);
  }
});
