import { expect, test } from "vitest";
import { longestWait } from "./other-client.ts";

test.each([
  ["ok ok ok", 10],
  ["ok refused refused ok ok", 30],
  ["ok refused refused", 20],
])("with the answers %s, each after 10 ms, the longest wait is %d ms", async (text, expected) => {
  const answers = text.split(" ");
  let time = 0;
  const call = async () => {
    time += 10;
    if (answers.shift() === "refused") throw new Error("too many requests");
  };
  expect(
    await longestWait(
      call,
      () => answers.length === 0,
      () => time,
    ),
  ).toBe(expected);
});
