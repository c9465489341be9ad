import { describe, expect, test } from "vitest";
import type { Seen } from "./client.ts";
import { checkHistories, checkLaterReads, checkWatchers, matchDeletions, residueOf } from "./judges.ts";
import type { History, Told, Written } from "./judges.ts";
import type { Action, Operation } from "./linearizability.ts";

const KEY = "register/1/0";

function history(...operations: readonly Operation[]): History {
  return new Map([[KEY, operations]]);
}

function operation(call: number, end: number, action: Action): Operation {
  return { client: 0, call, end, action };
}

const put = (value: string, revision: number | null): Action => ({ type: "put", value, revision });
const get = (value: string | null, revision: number | null): Action => ({ type: "get", value, revision });
const event = (value: string | null, revision: number): Seen => ({ key: KEY, value, revision });
const told = (name: string, ...seen: readonly Seen[]): Told => ({ name, seen, complaints: [] });

const WRITTEN: Written = { changes: [event("a", 2), event(null, 4)], values: ["a", "b"] };

describe("watchers", () => {
  const all = [event("a", 2), event("b", 3), event(null, 4)];

  test("that see all changes are right, with or without unanswered ones", () => {
    expect(checkWatchers([told("m1", ...all), told("m2", ...all)], WRITTEN)).toEqual([]);
    expect(checkWatchers([told("m1", event("a", 2), event(null, 4))], WRITTEN)).toEqual([]);
  });

  test.each<[string, readonly Told[], string, string]>([
    ["lack a change", [told("m1", event("a", 2), event("b", 3))], "watch", "was told nothing"],
    ["receive another value", [told("m1", event("b", 2), event(null, 4))], "watch", "was told b"],
    ["receive a value that was never written", [told("m1", ...all, event("z", 5))], "watch", "z was never written"],
    ["receive a deletion that no client sent", [told("m1", ...all, event(null, 5))], "watch", "no client deleted"],
    ["receive an event twice", [told("m1", ...all, event(null, 4))], "watch", "twice"],
    ["complain", [{ ...told("m1", ...all), complaints: ["it went back"] }], "watch", "it went back"],
    ["differ in number", [told("m1", ...all), told("m2", event("a", 2))], "agreement", "event 1 is"],
    ["differ in order", [told("m1", ...all), told("m2", ...all.toReversed())], "agreement", "event 0 is"],
  ])("that %s are found", (_, watchers, of, text) => {
    const violations = checkWatchers(watchers, WRITTEN);
    expect(violations.map((violation) => violation.of)).toContain(of);
    expect(violations.map((violation) => violation.text).join("\n")).toContain(text);
  });
});

describe("the rest of a key's history", () => {
  const operations = [
    operation(0, 1, put("a", 2)),
    operation(2, 3, put("b", 3)),
    operation(4, Infinity, put("c", null)),
    operation(5, 6, get("b", 3)),
  ];
  const laterRead = (value: string | null, revision: number | null): string => {
    const later = [...residueOf(operations), operation(10, 11, get(value, revision))];
    const { violations } = checkLaterReads("linearizability", history(...later));
    return violations.length === 0 ? "right" : "wrong";
  };

  test("allows the last value, and the values of unanswered writes", () => {
    expect(residueOf(operations)).toHaveLength(2);
    expect(laterRead("b", 3)).toBe("right");
    expect(laterRead("c", 9)).toBe("right");
  });

  test("allows no older value, no other value, and no loss", () => {
    expect(laterRead("a", 2)).toBe("wrong");
    expect(laterRead("b", 4)).toBe("wrong");
    expect(laterRead(null, null)).toBe("wrong");
  });

  test("is empty for a key without a history", () => {
    const gone = [operation(0, 1, put("a", 2)), operation(2, 3, { type: "delete", revision: 3, existed: true })];
    expect(residueOf([...gone, operation(4, 5, get(null, null))])).toEqual([]);
  });
});

test("a history that has no order is reported with its end", () => {
  const { violations, unknown } = checkHistories(
    "atomicity",
    history(operation(0, 1, put("a", 2)), operation(2, 3, get(null, null))),
    [],
  );
  expect(unknown).toEqual([]);
  expect(violations).toMatchObject([{ of: "atomicity" }]);
  expect(violations[0]?.text).toContain(`client 0, 2.0 to 3.0: {"type":"get","value":null,"revision":null}`);
});

describe("many writes without an answer", () => {
  const times = Array.from({ length: 30 }, (_, at) => 10 * (at + 1));
  // Each time one put happens and one does not. No deletion happens.
  const operations = times.flatMap((at) => [
    operation(at, Infinity, put(`seen ${at}`, null)),
    operation(at, Infinity, put(`lost ${at}`, null)),
    operation(at, Infinity, { type: "delete", revision: null, existed: null }),
    operation(at + 1, at + 2, put(`${at}`, at + 1)),
  ]);
  const seen = times.flatMap((at) => [event(`seen ${at}`, at), event(`${at}`, at + 1)]);

  test.each([
    ["allow a read of the last value", get("300", 301), []],
    ["do not hide a stale read", get("290", 291), [{ of: "linearizability" }]],
  ])("%s", (_, read, violations) => {
    const all = history(...operations, operation(400, 401, read));
    expect(checkHistories("linearizability", all, seen, 10_000)).toMatchObject({ unknown: [], violations });
  });

  test.each([
    ["may happen after their round", get("swapped", 400), []],
    ["may delete the key after their round", get(null, null), []],
    ["do not hide an old value after their round", get("290", 291), [{ of: "linearizability" }]],
  ])("%s", (_, read, violations) => {
    const swap: Action = { type: "cas", expected: "lost 10", value: "swapped", succeeded: null, revision: null };
    const residue = residueOf([...operations, operation(5, Infinity, swap), operation(400, 401, get("300", 301))]);
    const later = history(...residue, operation(500, 501, read));
    expect(checkLaterReads("linearizability", later)).toMatchObject({ unknown: [], violations });
  });
});

test("watchers must see a write without an answer if a client has read it", () => {
  const read = history(operation(0, Infinity, put("a", null)), operation(1, 2, get("a", 2)));
  expect(checkHistories("linearizability", read, [event("a", 2)]).violations).toEqual([]);
  expect(checkHistories("linearizability", read, []).violations).toMatchObject([{ of: "watch" }]);
});

test("a write without an answer can't have a revision that was over before it began", () => {
  const late = history(operation(0, 1, put("a", 5)), operation(2, Infinity, put("b", null)));
  expect(checkHistories("linearizability", late, [event("b", 4), event("a", 5)]).violations).toHaveLength(1);
});

describe("a deletion without an answer", () => {
  const open: Action = { type: "delete", revision: null, existed: null };

  test("explains one event of its key, in its round or a later one", () => {
    const written: Written = { changes: [], values: [], deletions: [KEY, "other"] };
    expect(checkWatchers([told("m1", event(null, 2))], written)).toEqual([]);
    expect(checkWatchers([told("m1", event(null, 2), event(null, 4))], written)).toHaveLength(1);
    expect(matchDeletions([event(null, 2)], written).unseen).toEqual(["other"]);
  });

  test.each([KEY, `${KEY}/0`])("explains a missing key only if watchers saw it at %s", (key) => {
    const lost = history(operation(0, Infinity, open), operation(1, 2, put("a", 3)), operation(3, 4, get(null, null)));
    const check = (...seen: readonly Seen[]) =>
      checkHistories(
        "linearizability",
        lost,
        seen.map((of) => ({ ...of, key })),
      ).violations;
    expect(check(event("a", 3), event(null, 4))).toEqual([]);
    expect(check(event("a", 3))).toHaveLength(1);
    expect(check(event(null, 2), event("a", 3))).toHaveLength(1);
  });

  test("does not explain an event from before it began", () => {
    const late = history(operation(0, 1, put("a", 2)), operation(2, 3, put("b", 4)), operation(4, Infinity, open));
    const seen = [event("a", 2), event(null, 3), event("b", 4)];
    expect(checkHistories("linearizability", late, seen).violations).toMatchObject([{ of: "watch" }]);
  });
});
