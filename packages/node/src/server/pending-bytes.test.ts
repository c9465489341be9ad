import { expect, test } from "vitest";
import { PendingBytes } from "./pending-bytes.ts";

test("only so much waits at once, and what has failed makes room", async () => {
  const pending = new PendingBytes(25_000);
  const wait = () => pending.during(10_000, () => Promise.reject(new Error("no leader")));
  for (let round = 0; round < 2; round++) {
    const errors = await Promise.all([wait(), wait(), wait()].map((one) => one.catch((error) => error)));
    expect(errors).toMatchObject([{ message: "no leader" }, { message: "no leader" }, { fault: "tooManyRequests" }]);
  }
});
