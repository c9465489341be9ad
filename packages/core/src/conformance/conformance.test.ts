/** Tests of the suite itself: a correct protocol passes it, and each deliberate fault fails exactly the law that it breaks. */

import { describe, expect, test } from "vitest";
import { nodeId } from "../protocol.ts";
import type { NodeId, Protocol, Step } from "../protocol.ts";
import { conformance } from "./conformance.ts";
import { gossip, gossipSubject } from "./gossip.ts";
import type { Gossip } from "./gossip.ts";

/** A fixed seed, so that finding a fault does not depend on luck. */
const PARAMETERS = { seed: 2001, numRuns: 60 };

/** The names of the checks that `protocol` fails. */
async function failures(protocol: Protocol<Gossip>): Promise<readonly string[]> {
  const failed: string[] = [];
  for (const { name, check } of conformance(gossipSubject(protocol))) {
    try {
      await check(PARAMETERS);
    } catch {
      failed.push(name);
    }
  }
  return failed;
}

/** Gossip whose steps' results are changed by `alter`. */
function altered(
  alter: (step: Step<Gossip>, ...before: Parameters<typeof gossip.step>) => Step<Gossip>,
): Protocol<Gossip> {
  return { ...gossip, step: (...before) => alter(gossip.step(...before), ...before) };
}

function withHeard({ state, effects }: Step<Gossip>, heard: readonly NodeId[]): Step<Gossip> {
  return { state: { ...state, volatile: { heard } }, effects };
}

/** Hides from the types that a value is not plain. */
function passOff<T>(value: unknown): T {
  return value as T;
}

const ada = nodeId("ada");
const NOBODY: readonly NodeId[] = [];

/** State outside the protocol, which survives calls as it must not. */
let count = 0;
let remembered: readonly NodeId[] = NOBODY;

const broken: { readonly [law: string]: { readonly [fault: string]: Protocol<Gossip> } } = {
  totality: {
    "throws on a number that it has": altered((step, _config, state, input) => {
      if (input.type === "receive" && input.message.number === state.durable.largest) throw new Error("No news.");
      return step;
    }),
    "throws on a number that no node would send": altered((step, _config, _state, input) => {
      if (input.type === "receive" && input.message.number < 0) throw new Error("Impossible.");
      return step;
    }),
    "throws when its disk is behind its memory": altered((step, _config, state, input) => {
      if (input.type === "persisted" && input.durable.largest < state.durable.largest) throw new Error("Too slow.");
      return step;
    }),
  },
  determinism: {
    "counts its calls": altered((step, _config, state) => {
      if (step.state === state) return step;
      count++;
      return withHeard(step, [nodeId(`call ${count}`)]);
    }),
    "does it the other way round every second time": {
      ...gossip,
      start(config, durable) {
        count++;
        return withHeard(gossip.start(config, durable), count % 2 === 0 ? [ada] : NOBODY);
      },
    },
    "remembers what was asked of other nodes": altered((step, _config, state, input) => {
      if (input.type === "request") count = input.request.number;
      return step.state.durable === state.durable ? step : withHeard(step, count % 2 === 0 ? [ada] : NOBODY);
    }),
  },
  noMutation: {
    "adds to a list in place": altered((step, _config, state, input) => {
      if (input.type === "request") passOff<NodeId[]>(state.volatile.heard).push(ada);
      return step;
    }),
    "changes the message that it received": altered((step, _config, _state, input) => {
      if (input.type === "receive") passOff<{ number: number }>(input.message).number = 0;
      return step;
    }),
  },
  sameReference: {
    "copies the state every time": altered(({ state, effects }) => ({ state: { ...state }, effects })),
    "copies what is durable with every change": altered((step, _config, state, input) =>
      step.state === state && input.type !== "timeout"
        ? step
        : { ...step, state: { ...withHeard(step, [ada]).state, durable: { ...step.state.durable } } },
    ),
    "copies what it starts from": {
      ...gossip,
      start: (config, durable) => gossip.start(config, { ...durable }),
    },
  },
  settling: {
    "writes once more whenever it has written": altered((step, _config, state, input) =>
      input.type === "persisted"
        ? { ...step, state: { ...state, durable: { largest: state.durable.largest + 1 } } }
        : step,
    ),
  },
  noIdleEffects: {
    "clears the timer when there is nothing to do": altered((step, _config, state, input) =>
      step.state === state && input.type === "request"
        ? { state, effects: [{ type: "clearTimer", timer: "spread" }] }
        : step,
    ),
  },
  plainData: {
    "keeps a set": altered((step, _config, state) =>
      step.state.durable === state.durable ? step : withHeard(step, [passOff(new Set([ada]))]),
    ),
    "keeps undefined": altered((step, _config, state) =>
      step.state.durable === state.durable ? step : withHeard(step, [passOff(undefined)]),
    ),
    "sends a fraction": altered(({ state, effects }) => ({
      state,
      effects: effects.map((effect) =>
        effect.type === "send" ? { ...effect, message: { type: "number", number: 0.5 } } : effect,
      ),
    })),
  },
  addressees: {
    "sends to a node that is not a member": altered(({ state, effects }) => ({
      state,
      effects: [...effects, ...effects.filter(({ type }) => type === "send").map((effect) => ({ ...effect, to: ada }))],
    })),
  },
  encoding: {
    "compares with a constant by reference": {
      ...altered((step, _config, state, input) =>
        input.type === "request" && state.volatile.heard === NOBODY ? withHeard(step, [ada]) : step,
      ),
      start: (config, durable) => withHeard(gossip.start(config, durable), NOBODY),
    },
  },
  restart: {
    "remembers across a crash": {
      ...altered((step) => {
        remembered = step.state.durable.largest % 2 === 0 ? [ada] : NOBODY;
        return step;
      }),
      start: (config, durable) => withHeard(gossip.start(config, durable), remembered),
    },
  },
  strangers: {
    "listens to everyone": altered((step, _config, state, input) =>
      input.type === "receive" && input.from === "stranger" && !state.volatile.heard.includes(input.from)
        ? withHeard(step, [...state.volatile.heard, input.from])
        : step,
    ),
    "answers everyone": altered((step, config, _state, { type, ...input }) =>
      type === "receive" && "from" in input && input.from === "stranger"
        ? {
            ...step,
            effects: [{ type: "send", to: config.self, message: { type: "number", number: 1 }, after: "now" }],
          }
        : step,
    ),
  },
  reach: {
    "never tells anyone": altered(({ state, effects }) => ({
      state,
      effects: effects.filter(({ type }) => type !== "send"),
    })),
  },
};

test("a protocol that keeps every law passes", async () => {
  expect(await failures(gossip)).toEqual([]);
});

test("every check has a fault that fails it", () => {
  expect(conformance(gossipSubject(gossip)).map(({ name }) => name)).toEqual(Object.keys(broken));
});

for (const [law, faults] of Object.entries(broken)) {
  describe(`fails ${law} alone`, () => {
    test.each(Object.entries(faults))("a protocol that %s", async (_fault, protocol) => {
      expect(await failures(protocol)).toEqual([law]);
    });
  });
}

test("no protocol may rely on a `persisted` for each step", async () => {
  /** Keeps the numbers that are still to be written, and expects a `persisted` for each in turn. */
  const counting = altered((step, _config, state, input) => {
    const { heard } = state.volatile;
    if (input.type === "persisted") {
      const [next, ...rest] = heard;
      if (next !== `${input.durable.largest}`) throw new Error("Out of turn.");
      return withHeard(step, rest);
    }
    if (step.state.durable === state.durable) return { ...step, state };
    return withHeard(step, [...heard, nodeId(`${step.state.durable.largest}`)]);
  });
  const [totality] = conformance(gossipSubject(counting)).filter(({ name }) => name === "totality");
  // Rare here, since few numbers grow.
  await expect(async () => totality?.check({ ...PARAMETERS, numRuns: 2_000 })).rejects.toThrow(
    "totality: it throws Error: Out of turn.",
  );
});

test("a failure names the law and the call, and gives the seed", async () => {
  const copies = altered(({ state, effects }) => ({ state: { ...state }, effects }));
  const [check] = conformance(gossipSubject(copies)).filter(({ name }) => name === "sameReference");
  await expect(async () => check?.check(PARAMETERS)).rejects.toThrow(
    /seed: 2001, path: [\s\S]*sameReference: [\s\S]*"function":"step"/,
  );
});
