/** The engine freezes only what it takes for new. All that a function returns has to be frozen all the same. */

import { nodeId } from "@quorate/core";
import type { Protocol, Signature } from "@quorate/core";
import { expect, test } from "vitest";
import { cluster, model, run, value } from "../index.ts";

/** Makes values, and tells for each number whether one with it was frozen down to its list. */
function maker() {
  const made: { list: number[] }[] = [];
  return {
    make: (n: number) => made[made.push({ list: [n] }) - 1] as { list: number[] },
    frozen: () => [...new Set(made.flatMap(({ list }) => (Object.isFrozen(list) ? list : [])))],
  };
}

const asked = (step: Protocol<Signature>["step"]) => {
  const start = () => ({ state: { durable: null, volatile: null }, effects: [] });
  const protocol: Protocol<Signature> = { name: "asked", initial: () => null, start, step };
  return {
    nodes: { ann: { protocol, config: null } },
    clients: { cat: { to: [nodeId("ann")], requests: [{ type: "go" }] } },
  };
};

test("a node's next state", async () => {
  const { make, frozen } = maker();
  await run(cluster(asked(() => ({ state: { durable: null, volatile: make(1) }, effects: [] }))));
  expect(frozen()).toEqual([1]);
});

test("an observer's next history", async () => {
  const { make, frozen } = maker();
  const observers = { last: { initial: make(0), observe: () => make(1) } };
  await run(cluster({ ...asked((_config, state) => ({ state, effects: [] })), observers }));
  expect(frozen()).toEqual([0, 1]);
});

test("a variable's next value", async () => {
  const { make, frozen } = maker();
  await run(model({ x: value({ list: [0] }) }, { actions: (action) => ({ go: action(() => ({ x: make(1) })) }) }));
  expect(frozen()).toEqual([1]);
});

test("a durable state that a getter makes each time", async () => {
  const made = {
    get durable() {
      return { n: 1 };
    },
    volatile: null,
  };
  const options = asked((_config, _state, input) => {
    if (input.type !== "persisted") return { state: made, effects: [] };
    if (input.durable !== null) Object.assign(input.durable, { n: 5 });
    return { state: { durable: null, volatile: null }, effects: [] };
  });
  expect((await run(cluster(options))).failure?.error.message).toContain("it changes its input");
});
