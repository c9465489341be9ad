import * as fc from "fast-check";
import { expect, test } from "vitest";
import { Queue } from "./queue.ts";

test("a queue behaves like an array with push and shift", async () => {
  const steps = fc.array(fc.constantFrom("add", "add", "add", "add", "take", "take", "take", "clear"), {
    size: "medium",
  });
  await fc.assert(
    fc.property(steps, (all) => {
      const queue = new Queue<object>();
      const array: object[] = [];
      for (const [at, step] of all.entries()) {
        const item = { at };
        if (step === "add") {
          queue.add(item);
          array.push(item);
        } else if (step === "take") expect(queue.take()).toBe(array.shift());
        else {
          queue.clear();
          array.length = 0;
        }
        expect([queue.first, queue.isEmpty]).toEqual([array[0], array.length === 0]);
      }
    }),
  );
});
