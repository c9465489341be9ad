import { describe, expect, test } from "vitest";
import type { Cluster } from "../cluster/cluster.ts";
import { functionOf, model, setOf, value } from "../model/model.ts";
import type { Model } from "../model/model.ts";
import { systemOf } from "../subject.ts";
import { greeters } from "../testing/greeting.ts";
import type { Place } from "./messages.ts";
import { Walk } from "./walk.ts";

const walkThrough = (subject: Cluster | Model): Walk => new Walk(systemOf(subject), subject.kind === "cluster");

/** Goes to the end of a path, with the last state shown. */
const to = (walk: Walk, ...steps: readonly string[]): Place => walk.place({ steps, at: null });

/** The name of the possible step whose action has this text. */
function stepWith({ next }: Place, text: string): string {
  const found = next.find(({ action }) => `${action?.name} ${action?.place} ${action?.content}`.includes(text));
  if (found === undefined) throw new Error(`No possible step has ${text}.`);
  return found.id;
}

const standing = ({ state }: Place, name: string): unknown => {
  const { mark, text } = state?.standings.find((other) => other.name === name) ?? {};
  return [mark, text];
};

const greeting = greeters(
  {},
  {
    always: { staysSilent: ({ nodes }) => !nodes.some(({ disk }) => disk.heard) },
    sometimes: { isAsked: ({ messages }) => messages.length > 0 },
  },
);

describe("a cluster", () => {
  test("begins with its initial state, and shows what each step would change and break", () => {
    const walk = walkThrough(greeting);
    const start = to(walk);
    expect(start.at).toBe(1);
    expect(start.next).toMatchObject([
      { action: { name: "request greet", place: "client -> ann" }, breaks: [], meets: ["isAsked"] },
    ]);
    const asked = to(walk, stepWith(start, "request greet"));
    expect(asked.state?.changes).toContainEqual(["network", "+ ann -> ben hello"]);
    expect(asked.next).toMatchObject([
      {
        action: { name: "deliver hello" },
        breaks: ["staysSilent"],
        changes: [["nodes.ben.durable.heard", "false -> true"]],
      },
    ]);
  });

  test("has a verdict of each property in each state", () => {
    const walk = walkThrough(greeting);
    const request = stepWith(to(walk), "request greet");
    const asked = to(walk, request);
    expect(standing(asked, "staysSilent")).toEqual(["good", "holds here"]);
    expect(standing(asked, "isAsked")).toEqual(["good", "holds here"]);
    expect(standing(asked, "heard")).toEqual(["none", "more can happen by itself here"]);
    const delivered = to(walk, request, stepWith(asked, "deliver hello"));
    expect(standing(delivered, "staysSilent")).toEqual(["bad", "does not hold here"]);
    expect(standing(delivered, "isAsked")).toEqual(["none", "does not hold here"]);
    expect(standing(delivered, "heard")).toEqual(["good", "holds here"]);
    expect(delivered.steps.map(({ breaks, meets }) => [...breaks, ...meets])).toEqual([
      [],
      ["isAsked"],
      ["staysSilent"],
    ]);
  });

  test("shows an earlier state of a path, with the steps after it", () => {
    const walk = walkThrough(greeting);
    const request = stepWith(to(walk), "request greet");
    const delivery = stepWith(to(walk, request), "deliver hello");
    const place = walk.place({ steps: [request, delivery], at: 2 });
    expect(place.steps.map(({ id }) => id)).toEqual(["", request, delivery]);
    expect(place.state).toEqual(to(walk, request).state);
    expect(place.next.map(({ id }) => id)).toEqual([delivery]);
  });

  test("has the same names of steps for another person with the same code", () => {
    const first = walkThrough(greeting);
    const request = stepWith(to(first), "request greet");
    const delivery = stepWith(to(first, request), "deliver hello");
    expect(to(walkThrough(greeting), request, delivery)).toEqual(to(first, request, delivery));
  });

  test("ends a path before the first step that changed code no longer allows", () => {
    const walk = walkThrough(greeting);
    const request = stepWith(to(walk), "request greet");
    const delivery = stepWith(to(walk, request), "deliver hello");
    const place = to(walkThrough(greeters({ hears: false })), request, delivery);
    expect(place.missing).toContain("Step 3, deliver hello, is not possible with the code as it is now.");
    expect(place.at).toBe(2);
    expect(place.state?.hash).toBe(to(walk, request).state?.hash);
  });
});

const counting = (options: Partial<Parameters<typeof model<typeof variables>>[1]> = {}): Model =>
  model(variables, {
    actions: (action) => ({ add: action({ by: [1, 2] }, ({ sum }, { by }) => ({ sum: sum + by })) }),
    ...options,
  });
const variables = { sum: value<number>(0) };

describe("a model", () => {
  test("with several initial states begins with their choice", () => {
    const walk = walkThrough(counting({ initial: () => [{ sum: 3 }, { sum: 5 }] }));
    const start = to(walk);
    expect(start).toMatchObject({ at: 0, state: null, steps: [] });
    expect(start.next).toMatchObject([{ action: null, changes: [["sum", "3"]] }, { changes: [["sum", "5"]] }]);
    const second = to(walk, start.next[1]?.id ?? "");
    expect(second.state?.sections).toEqual([{ type: "value", name: "sum", cell: { text: "5" } }]);
    expect(to(walk, second.steps[0]?.id ?? "", stepWith(second, "by: 2")).state?.changes).toEqual([["sum", "5 -> 7"]]);
  });

  test("without an initial state has a fault", () => {
    expect(walkThrough(counting({ initial: () => [] })).fault).toBe("there is no initial state");
    expect(walkThrough(counting()).fault).toBe("");
  });

  test("has a name for each way in which one action can happen", () => {
    const actions: Parameters<typeof counting>[0] = {
      actions: (action) => ({ leap: action(({ sum }) => [{ sum: sum + 1 }, { sum: sum + 10 }]) }),
    };
    const walk = walkThrough(counting(actions));
    const [one, ten] = to(walk).next.map(({ id }) => id);
    expect(to(walk, one ?? "", ten ?? "").state?.changes).toEqual([["sum", "1 -> 11"]]);
  });

  test("goes no further than its constraint", () => {
    const walk = walkThrough(counting({ constraint: ({ sum }) => sum < 2 }));
    const outside = to(walk, stepWith(to(walk), "by: 2"));
    expect(outside.next).toEqual([]);
    expect(outside.obstacle).toContain("The constraint excludes this state");
    expect(standing(outside, "deadlock")).toEqual(["none", "not known here"]);
  });

  test("judges no quiescent property beyond its constraint, as the search does not", () => {
    const stuck: Parameters<typeof counting>[0] = {
      actions: (action) => ({ leap: action(({ sum }) => (sum === 0 ? [{ sum: 10 }] : [])) }),
      quiescent: { isZero: ({ sum }) => sum === 0 },
    };
    const marks = [5, 50].map((most) => {
      const walk = walkThrough(counting({ ...stuck, constraint: ({ sum }) => sum < most }));
      return standing(to(walk, to(walk).next[0]?.id ?? ""), "isZero");
    });
    expect(marks).toEqual([
      ["none", "not known here"],
      ["bad", "does not hold here"],
    ]);
  });

  test("shows the steps that are possible before a function throws", () => {
    const walk = walkThrough(
      counting({
        actions: (action) => ({
          add: action(({ sum }) => ({ sum: sum + 1 })),
          fail: action(({ sum }) => {
            if (sum === 1) throw new Error("one is too much");
            return undefined;
          }),
        }),
      }),
    );
    const first = to(walk);
    expect(first.obstacle).toBe("");
    const second = to(walk, stepWith(first, "add"));
    expect(second.obstacle).toContain("one is too much");
    expect(second.next).toHaveLength(1);
    expect(standing(second, "deadlock")).toEqual(["good", "something can happen here"]);
    // The walk still works after the error.
    expect(to(walk)).toEqual(first);
  });

  test("that can't go on breaks the property deadlock", () => {
    const walk = walkThrough(
      counting({ actions: (action) => ({ end: action(({ sum }) => (sum === 0 ? { sum: 1 } : undefined)) }) }),
    );
    expect(standing(to(walk), "deadlock")).toEqual(["good", "something can happen here"]);
    expect(standing(to(walk, stepWith(to(walk), "end")), "deadlock")).toEqual(["bad", "nothing can happen here"]);
  });

  test("shows functions with the same keys as one table, and the items that a set has lost", () => {
    const forks = model(
      {
        holds: functionOf<"ada" | "bob", number>(["ada", "bob"], 0),
        meals: functionOf<"ada" | "bob", number>(["ada", "bob"], 0),
        free: setOf<string>(["east", "west"]),
      },
      {
        actions: (action) => ({
          take: action({ who: ["ada", "bob"] }, ({ holds }, { who }) => ({
            holds: { [who]: holds[who] + 1 },
            free: { remove: ["west"] },
          })),
        }),
      },
    );
    const walk = walkThrough(forks);
    expect(to(walk, stepWith(to(walk), "bob")).state?.sections).toEqual([
      {
        type: "table",
        name: "",
        columns: [
          { name: "ada", note: "" },
          { name: "bob", note: "" },
        ],
        rows: [
          { name: "holds", cells: [{ text: "0" }, { text: "1", was: "0" }] },
          { name: "meals", cells: [{ text: "0" }, { text: "0" }] },
        ],
      },
      {
        type: "list",
        name: "free",
        items: [
          { text: `"east"`, change: "none" },
          { text: `"west"`, change: "removed" },
        ],
      },
    ]);
  });
});
