import { expect, test } from "vitest";
import { run } from "../run.ts";
import { model, value } from "./model.ts";

test.each<[unknown, string]>([
  [[{ n: 1 }, undefined], "it returned a list with undefined at index 1. Leave out the items that are not updates"],
  [[7], "it returned 7 at index 0 of a list instead of an update"],
  [7, "it returned 7 instead of undefined, an update or a list of updates"],
])("an action may not return %j", async (next, message) => {
  const subject = model({ n: value<number>(0) }, { actions: (action) => ({ up: action(() => next as never) }) });
  expect((await run(subject)).failure?.error.message).toContain(message);
});
