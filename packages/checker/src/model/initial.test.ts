import { expect, test } from "vitest";
import { run } from "../run.ts";
import { simulate } from "../simulation/simulate.ts";
import { functionOf, model, value } from "./model.ts";

const incomplete = model({ owner: functionOf(["a"], 0) }, { initial: () => [{} as never], actions: () => ({}) });
const refining = model(
  { n: value<number>(0) },
  { actions: () => ({}), refines: { abstract: { model: incomplete, as: () => ({ owner: { a: 0 } }) } } },
);

test.each([
  [incomplete, /^its initial states can't be read: .* Each must give owner:/],
  [refining, /^the initial states of the model that it refines can't be read: .* Each must give owner:/],
])("an initial state without a variable is an error that names the right model (%#)", async (subject, message) => {
  await expect(run(subject)).rejects.toThrow(message);
  await expect(simulate(subject, { runsMax: 1 })).rejects.toThrow(message);
});
