import { nodeId } from "@quorate/core";
import type { NodeId, Protocol, Signature } from "@quorate/core";
import { describe, expect, test } from "vitest";
import { cluster } from "../cluster/cluster.ts";
import type { Cluster, ClusterState } from "../cluster/cluster.ts";
import { functionOf, model, setOf, value } from "../model/model.ts";
import type { Model } from "../model/model.ts";
import { run } from "../run.ts";
import type { RunResult } from "../run.ts";
import type { Symmetry } from "./declaration.ts";

type Election = Signature & {
  durable: { votedFor: NodeId | null };
  volatile: { votes: readonly NodeId[] };
  message: { type: "ask" | "vote" };
  request: { type: "stand" };
};
const nodes = ["ada", "bob", "cyn"].map(nodeId);

/** @param keeps how a candidate keeps its votes */
const election = (
  keeps: (votes: readonly NodeId[]) => readonly NodeId[],
  hasFavourite = false,
): Protocol<Election> => ({
  name: "election",
  initial: () => ({ votedFor: null }),
  start: (_, durable) => ({ state: { durable, volatile: { votes: [] } }, effects: [] }),
  step(_, state, input) {
    const send = (to: NodeId, type: "ask" | "vote") =>
      ({ type: "send", to, message: { type }, after: "durable" }) as const;
    if (input.type === "request") return { state, effects: nodes.map((node) => send(node, "ask")) };
    if (input.type !== "receive") return { state, effects: [] };
    if (input.message.type === "vote") {
      return { state: { ...state, volatile: { votes: keeps([...state.volatile.votes, input.from]) } }, effects: [] };
    }
    if (state.durable.votedFor !== null || (hasFavourite && input.from === "cyn")) return { state, effects: [] };
    return { state: { ...state, durable: { votedFor: input.from } }, effects: [send(input.from, "vote")] };
  },
});

const sorted = (votes: readonly NodeId[]): readonly NodeId[] => [...votes].sort();

function electionOf(
  protocol: Protocol<Election>,
  symmetry: Symmetry,
  more: Partial<Parameters<typeof cluster<Election, Record<never, never>>>[0]> = {},
): Cluster {
  return cluster<Election, Record<never, never>>({
    nodes: Object.fromEntries(nodes.map((id) => [id, { protocol, config: null }])),
    clients: { operator: { to: nodes, requests: [{ type: "stand" }, { type: "stand" }] } },
    symmetry,
    ...more,
  });
}

const counts = ({ verdict, distinct, generated, depth }: RunResult): object => ({
  verdict,
  distinct,
  generated,
  depth,
});

/** The number of states that were expanded. */
const explored = ({ outdegrees }: RunResult): number => outdegrees.reduce((sum, states) => sum + (states ?? 0), 0);

async function refusalOf(subject: Cluster | Model): Promise<string> {
  expect((await run(subject)).failure).toBe(null);
  const { verdict, failure } = await run(subject, { reduce: "symmetry" });
  expect(verdict).toBe("failed");
  expect(failure?.error.name).toBe("AsymmetryError");
  return failure?.error.message ?? "";
}

describe("a reduced search has the counts of a full one", () => {
  const interchangeable = [nodes];
  const kinds = {
    "messages without order": {},
    "messages in order": { network: { order: "fifo" } },
    "crashes, partitions and slow disks": {
      faults: { crashRecovery: 1, partitions: 1 },
      persistence: "asynchronous",
      clients: {},
    },
  } as const;
  test.each(Object.entries(kinds))("%s", async (_, more) => {
    const subject = electionOf(election(sorted), { interchangeable, sets: ["votes"] }, more);
    const full = await run(subject);
    const reduced = await run(subject, { reduce: "symmetry" });
    expect(counts(reduced)).toEqual(counts(full));
    expect(reduced.reduction?.on).toEqual(["symmetry"]);
    expect(explored(reduced)).toBeLessThan(full.distinct / 2);
  });

  test("clients are exchanged together with their values", async () => {
    const request = (value: string) => ({ type: "put", value }) as const;
    const register: Protocol<Signature & { durable: string | null; request: { type: "put"; value: string } }> = {
      name: "register",
      initial: () => null,
      start: (_, durable) => ({ state: { durable, volatile: null }, effects: [] }),
      step: (_, state, input) => ({
        state: input.type === "request" ? { ...state, durable: input.request.value } : state,
        effects: [],
      }),
    };
    const subject = cluster({
      nodes: { server: { protocol: register, config: null } },
      clients: Object.fromEntries(
        ["x", "y", "z"].map((item) => [`writer of ${item}`, { to: [nodeId("server")], requests: [request(item)] }]),
      ),
      symmetry: {
        interchangeable: [
          ["writer of x", "writer of y", "writer of z"],
          ["x", "y", "z"],
        ],
      },
    });
    const reduced = await run(subject, { reduce: "symmetry" });
    expect(counts(reduced)).toEqual(counts(await run(subject)));
    // How many have written, and whether the value is that of the last one, which it always is.
    expect(explored(reduced)).toBe(4);
  });

  test("of too many names, some keep their places", async () => {
    const rooms = Array.from({ length: 9 }, (_, index) => `room ${index}`);
    const visits = model(
      { seen: setOf<string>() },
      {
        actions: (action) => ({ see: action({ room: rooms }, (_, { room }) => ({ seen: { add: [room] } })) }),
        symmetry: { interchangeable: [rooms] },
      },
    );
    const reduced = await run(visits, { reduce: "symmetry" });
    expect(counts(reduced)).toEqual(counts(await run(visits)));
    // Five rooms are interchangeable, and four are not.
    expect(explored(reduced)).toBe(6 * 2 ** 4);
  });

  test("clients can keep all names in their places", async () => {
    const clients = { operator: { to: [nodeId("ada")], requests: [{ type: "stand" as const }] } };
    const { reduction } = await run(electionOf(election(sorted), { interchangeable: [["ada", "bob"]] }, { clients }), {
      reduce: "symmetry",
    });
    expect(reduction?.on).toEqual([]);
    expect(reduction?.off[0]).toMatch(/^symmetry: a client would make other requests/);
  });

  test("only nodes that may crash are exchanged with each other", async () => {
    const faults = { crashRecovery: 1, mayCrash: ["cyn"] };
    const subject = electionOf(election(sorted), { interchangeable, sets: ["votes"] }, { faults });
    const reduced = await run(subject, { reduce: "symmetry" });
    const full = await run(subject);
    expect(counts(reduced)).toEqual(counts(full));
    expect(explored(reduced)).toBeGreaterThan(full.distinct / 2);
    expect(explored(reduced)).toBeLessThan(full.distinct);
  });

  test("a violation is found by a path of the same length", async () => {
    const leads = {
      always: {
        noLeader: (s: ClusterState<Election, Record<never, never>>) => {
          return s.nodes.every(({ state }) => (state?.volatile.votes.length ?? 0) < 2);
        },
      },
    };
    const subject = electionOf(election(sorted), { interchangeable, sets: ["votes"] }, leads);
    const [full, reduced] = [await run(subject), await run(subject, { reduce: "symmetry" })];
    expect(reduced.properties[0]?.verdict).toBe("violated");
    expect(reduced.properties[0]?.trace?.length).toBe(full.properties[0]?.trace?.length);
  });
});

test.each<[string, Symmetry | null, string]>([
  ["no declaration", null, "symmetry: the spec declares none"],
  [
    "a single name",
    { interchangeable: [["ada"]] },
    "symmetry: symmetry.interchangeable has no list of two names or more",
  ],
])("%s: the report says why nothing was reduced", async (_, declared, reason) => {
  const { symmetry: __, ...options } = electionOf(election(sorted), { interchangeable: [] }).options;
  const subject = cluster(declared === null ? options : { ...options, symmetry: declared });
  expect((await run(subject, { reduce: "symmetry" })).reduction).toMatchObject({ on: [], off: [reason] });
});

describe("a wrong declaration ends the run and shows both results", () => {
  const symmetry: Symmetry = { interchangeable: [nodes], sets: ["votes"] };

  test("a node treats one name differently", async () => {
    const message = await refusalOf(electionOf(election(sorted, true), symmetry));
    expect(message).toContain("symmetry declares names as interchangeable, but they are not (");
    expect(message).toContain("deliver ask");
  });

  test("a set is not declared as one", async () => {
    expect(await refusalOf(electionOf(election(sorted), { interchangeable: [nodes] }))).toContain("symmetry.sets");
  });

  test("a set is misspelt", async () => {
    const message = await refusalOf(electionOf(election(sorted), { interchangeable: [nodes], sets: ["votez"] }));
    expect(message).toContain("No list here is called votez. Did you mean votes?");
  });

  test("a sequence is declared as a set", async () => {
    const message = await refusalOf(
      electionOf(
        election((votes) => votes),
        symmetry,
      ),
    );
    expect(message).toContain("differ only in the order of lists");
  });

  test("a property names a node", async () => {
    const always = {
      adaWaits: (s: ClusterState<Election, Record<never, never>>) => s.node("ada").disk.votedFor !== "bob",
    };
    const subject = electionOf(election(sorted), symmetry, { always });
    // A full search finds the violation; a reduced one might miss it, and refuses.
    expect((await run(subject)).verdict).toBe("violated");
    const { failure } = await run(subject, { reduce: "symmetry" });
    expect(failure?.error.message).toContain("always property adaWaits holds in a state, and does not hold after");
  });

  test("an initial state has names in certain places", async () => {
    const first = { ...election(sorted), initial: () => ({ votedFor: nodeId("ada") }) };
    expect(await refusalOf(electionOf(first, symmetry))).toContain("an initial state is not one any more");
  });

  test("an action of a model reads another key than its parameter", async () => {
    const keys = ["a", "b"] as const;
    const subject = model(
      { n: functionOf(keys, 0), seen: setOf<string>(), last: value<string>("") },
      {
        actions: (action) => ({
          raise: action({ key: keys }, ({ n }, { key }) => (n[key] < 1 ? { n: { [key]: 1 } } : undefined)),
          see: action({ key: keys }, ({ n }, { key }) => (n.a === 1 ? { seen: { add: [key] } } : undefined)),
        }),
        deadlock: "allowed",
        symmetry: { interchangeable: [keys] },
      },
    );
    expect(await refusalOf(subject)).toContain("is not possible");
  });

  test("an action of a model is possible in a single state of an orbit, whichever that is", async () => {
    const keys = ["a", "b", "c"] as const;
    for (let guard = 0; guard < 64; guard++) {
      const subject = model(
        { n: functionOf(keys, 0), isBroken: value(false) },
        {
          actions: (action) => ({
            raise: action({ key: keys }, ({ n }, { key }) => (n[key] < 3 ? { n: { [key]: n[key] + 1 } } : undefined)),
            slip: action(({ n }) => {
              return n.a === (guard & 3) && n.b === ((guard >> 2) & 3) && n.c === guard >> 4
                ? { isBroken: true }
                : undefined;
            }),
          }),
          deadlock: "allowed",
          always: { intact: ({ isBroken }) => !isBroken },
          symmetry: { interchangeable: [keys] },
        },
      );
      expect((await run(subject, { reduce: "symmetry" })).verdict, `guard ${guard}`).not.toBe("holds");
    }
  });
});

describe("a list that is declared as a set", () => {
  const listOf = (
    names: readonly string[],
    lengthMax: number,
    added: (log: readonly string[], name: string) => string[],
  ) =>
    model(
      { log: value<readonly string[]>([]) },
      {
        actions: (action) => ({
          add: action({ name: names }, ({ log }, { name }) =>
            log.length < lengthMax ? { log: added(log, name) } : undefined,
          ),
        }),
        deadlock: "allowed",
        symmetry: { interchangeable: [names], sets: ["log"] },
      },
    );
  const sizes = [2, 3].flatMap((names) =>
    [2, 3].map((lengthMax) => [["a", "b", "c"].slice(0, names), lengthMax] as const),
  );

  // With two names, each order of ["a", "b"] is the other one with exchanged names, so the search itself finds only one of them.
  test.each(sizes)("is refused if it keeps the order in which %j were added, up to %d", async (names, lengthMax) => {
    const message = await refusalOf(listOf(names, lengthMax, (log, name) => [...log, name]));
    expect(message).toMatch(/^variable log has two values that differ only in the order/);
  });

  test.each(sizes)("may have any order that depends on its items alone: %j, up to %d", async (names, lengthMax) => {
    for (const added of [
      (log: readonly string[], name: string) => [...log, name].sort(),
      (log: readonly string[], name: string) => [...log, name].sort().reverse(),
    ]) {
      const subject = listOf(names, lengthMax, added);
      expect(counts(await run(subject, { reduce: "symmetry" }))).toEqual(counts(await run(subject)));
    }
  });
});

describe("a declaration that can't be right is refused before the search", () => {
  const reduced = (symmetry: Symmetry, more = {}): Promise<RunResult> =>
    run(electionOf(election(sorted), symmetry, more), { reduce: "symmetry" });

  test("names of different kinds", async () => {
    await expect(reduced({ interchangeable: [["ada", "operator"]] })).rejects.toThrow("only ada is a node");
  });

  test("a name in two lists, and a misspelt option", () => {
    expect(() => electionOf(election(sorted), { interchangeable: [["ada"], ["ada"]] })).toThrow("names ada twice");
    expect(() => electionOf(election(sorted), { interchangable: [] } as never)).toThrow(
      "Did you mean interchangeable?",
    );
  });
});
