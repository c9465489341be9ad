/** Data directories of members that meet in any order, are lost, and are created again. */

import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { AdmissionError } from "./error.ts";
import type { Standing } from "./record.ts";
import type { Listing } from "./rules.ts";
import { admitted, IDS, listingOf, meetAll, Place, placesOf } from "./testing/places.ts";

describe("new directories", () => {
  test("a single member takes part at once", () => {
    expect(new Place("m1", 1).isAdmitted).toBe(true);
  });

  test.each([2, 3, 4, 5])("a majority of %i members begins, and the others follow later", (size) => {
    const places = placesOf(size);
    const first = places.slice(0, Math.floor(size / 2) + 1);
    meetAll(...first.slice(1));
    expect(admitted(...first)).toEqual(first.map(() => false));
    meetAll(...first);
    expect(admitted(...first)).toEqual(first.map(() => true));
    meetAll(...places);
    expect(places.every(({ isAdmitted }) => isAdmitted)).toBe(true);
  });

  test("a late member takes part only once a majority of the others has recorded it", () => {
    const [a, b, c] = placesOf(3) as [Place, Place, Place];
    meetAll(a, b);
    expect(c.meet(a)).toBeNull();
    expect(c.isAdmitted).toBe(false);
    c.restart();
    c.meet(a);
    expect(c.isAdmitted).toBe(false);
    c.meet(b);
    expect(c.isAdmitted).toBe(true);
  });

  describe("after the members have changed", () => {
    /** A new directory of m1, after it has met members with these lists of other voters. */
    function afterMeeting(lists: { readonly [id: string]: string }, own: Listing["own"] = "new"): Place {
      const place = new Place("m1", 4, "joining");
      for (const [id, others] of Object.entries(lists)) {
        place.meet(new Place(id, 5, "admitted"), listingOf(own, others.split(" ")));
      }
      return place;
    }

    test("a majority of the present voters admits it", () => {
      expect(afterMeeting({ m2: "m2 m5", m5: "m2 m5" }).isAdmitted).toBe(true);
      expect(afterMeeting({ m2: "m2 m5" }).isAdmitted).toBe(false);
    });

    test("a majority of an old list does not, if one of them knows of later voters", () => {
      expect(afterMeeting({ m2: "m2 m3 m4", m3: "m2 m3 m4 m5 m6" }).isAdmitted).toBe(false);
      expect(afterMeeting({ m2: "m2 m3 m4", m3: "m2 m3 m4" }).isAdmitted).toBe(true);
    });

    test("lists agree though one does not know that a voter has started, and that voter counts", () => {
      const voters = ["m2", "m3", "m4", "m5"];
      const place = new Place("m1", 5, "joining");
      place.meet(new Place("m2", 5, "admitted"), listingOf("new", voters));
      place.meet(new Place("m3", 5, "admitted"), listingOf("new", voters, ["m2", "m3", "m4"]));
      expect(place.isAdmitted).toBe(false);
      place.meet(new Place("m4", 5, "admitted"), listingOf("new", voters));
      expect(place.isAdmitted).toBe(true);
    });

    test("a list from before its addition only confirms one that has it", () => {
      const place = afterMeeting({ m2: "m2 m3", m3: "m2 m3" }, "missing");
      expect(place.isAdmitted).toBe(false);
      place.admission.onListed("m2", listingOf("new", ["m2", "m3"]));
      expect(place.isAdmitted).toBe(true);
    });

    test("a list in which its member has started refuses it", () => {
      const { isAdmitted, errors } = afterMeeting({ m2: "m2" }, "started");
      expect([isAdmitted, errors]).toEqual([false, [expect.any(AdmissionError)]]);
    });
  });

  test("a joining member is admitted by the existing ones", () => {
    const [a, b] = placesOf(2) as [Place, Place];
    meetAll(a, b);
    a.admission.onFounded("process 1", true);
    const joining = new Place("m3", 3, "joining", null);
    joining.meet(a);
    expect(joining.isAdmitted).toBe(false);
    joining.meet(b);
    expect(joining.record).toMatchObject({ standing: "admitted", source: "", mark: "process 1" });
  });
});

describe("a lost directory", () => {
  test.each<Standing>(["founding", "joining"])("is not replaced by a %s one, whichever members run", (standing) => {
    const [a, b, c] = placesOf(3) as [Place, Place, Place];
    meetAll(a, b, c);
    const blank = new Place("m3", 3, standing, standing === "joining" ? null : "");
    expect(blank.meet(b)).toContain("m3 was known with another data directory");
    expect(blank.errors).toEqual([expect.any(AdmissionError)]);
    expect(String(blank.errors[0])).toContain("remove this member (member remove)");
    expect(b.meet(blank)).toContain("m3 was known with another data directory");
    expect(blank.isAdmitted).toBe(false);
    // The members with correct directories are not affected.
    expect([a.errors, b.errors]).toEqual([[], []]);
  });

  test.each<[Standing, Standing, boolean]>([
    ["admitted", "joining", true],
    ["joining", "founding", true],
    ["admitted", "admitted", false],
    ["founding", "founding", false],
  ])("of which a %s member has only heard, keeps out a %s one: %s", (own, standing, isKeptOut) => {
    const [place, second] = [new Place("m1", 3, own), new Place("m3", 3, standing)];
    place.heard = { m3: "first" };
    expect([second.meet(place) !== null, place.meet(second) !== null]).toEqual([isKeptOut, isKeptOut]);
  });

  test("never has a successor that takes part, whatever the order in which members meet, restart and lose their disks", async () => {
    const step = fc.record({
      who: fc.nat(4),
      whom: fc.nat(4),
      what: fc.constantFrom("meet", "meet", "meet", "restart"),
    });
    let losses = 0;
    const property = fc.property(
      fc.integer({ min: 3, max: 5 }),
      fc.nat(4),
      fc.array(step, { minLength: 20, maxLength: 60 }),
      fc.array(step, { minLength: 20, maxLength: 60 }),
      (size, lost, before, after) => {
        const places = [...placesOf(size)];
        const run = (steps: typeof before): void => {
          for (const { who, whom, what } of steps) {
            const [one, other] = [places[who % size], places[whom % size]];
            if (one === undefined || other === undefined || one === other) continue;
            if (what === "restart") one.restart();
            else one.meet(other);
          }
        };
        run(before);
        const old = places[lost % size];
        if (old === undefined || !old.isAdmitted) return;
        // If a majority of new members begins, none of them can know about the old directory.
        const isNew = (place: Place): boolean => place !== old && place.record.standing === "founding";
        if (places.filter(isNew).length + 1 > size / 2) return;
        losses += 1;
        const blank = new Place(old.id, size);
        places[lost % size] = blank;
        run(after);
        expect(blank.isAdmitted).toBe(false);
      },
    );
    await fc.assert(property, { numRuns: 1_000 });
    expect(losses).toBeGreaterThan(200);
  });
});

describe("another history", () => {
  test("of members that are no longer voters does not stop a member", () => {
    const place = new Place("m1", 3, "admitted", "one");
    for (const id of ["m4", "m5", "m2"]) expect(place.meet(new Place(id, 5, "admitted", "other"))).not.toBeNull();
    expect(place.errors).toEqual([]);
    place.meet(new Place("m3", 5, "admitted", "other"));
    expect(place.errors).toEqual([expect.any(AdmissionError)]);
  });

  test("an old directory is refused by a recreated cluster, and its member stops", () => {
    const [, , old] = placesOf(3) as [Place, Place, Place];
    const before = [...placesOf(2), old];
    meetAll(...before);
    for (const { admission } of before) admission.onFounded("process 1", true);
    const [a, b] = placesOf(3) as [Place, Place, Place];
    meetAll(a, b);
    for (const { admission } of [a, b]) admission.onFounded("process 2", true);
    expect(a.meet(old)).toContain("different histories");
    expect(old.meet(a)).toContain("different histories");
    // A single mismatch does not show which of the two is wrong.
    expect(old.errors).toEqual([]);
    expect(old.meet(b)).toContain("different histories");
    expect(old.errors.map(String)).toEqual([expect.stringContaining("another history than those of m1 and m2")]);
    expect([a.errors, b.errors]).toEqual([[], []]);
  });

  test("members restored from different snapshots do not begin together", () => {
    const [a, b] = [new Place("m1", 3, "founding", "hash"), new Place("m2", 3, "founding", "other hash")];
    expect(a.meet(b)).toContain("different histories");
    expect(b.meet(a)).toContain("different histories");
    expect(admitted(a, b)).toEqual([false, false]);
  });

  test("a restored member and empty ones do not begin together", () => {
    const restored = new Place("m1", 3, "founding", "hash");
    const [, b, c] = placesOf(3) as [Place, Place, Place];
    expect(restored.meet(b)).toContain("different histories");
    expect(restored.errors).toEqual([]);
    meetAll(b, c);
    expect(restored.meet(b)).toContain("different histories");
    // The third one might have been restored too.
    expect(restored.errors).toEqual([]);
    restored.meet(c);
    expect(restored.errors).toEqual([expect.any(AdmissionError)]);
    expect(restored.errors.map(String)).toEqual([expect.stringContaining("If not, stop m3")]);
    const alike = [new Place("m2", 3, "founding", "hash"), new Place("m3", 3, "founding", "hash")];
    meetAll(restored, ...alike);
    expect(admitted(restored, ...alike)).toEqual([true, true, true]);
  });

  test.each([
    [2, 1, false],
    [3, 2, true],
    [4, 2, false],
    [5, 2, false],
    [5, 3, true],
  ])("of %i members %i are restored, and meet the old ones first: they begin, %s", (size, count, begin) => {
    const restored = IDS.slice(0, count).map((id) => new Place(id, size, "founding", "hash"));
    const old = IDS.slice(count, size).map((id) => new Place(id, size, "admitted"));
    for (const place of restored) for (const other of old) place.meet(other);
    meetAll(...restored, ...old);
    for (const place of restored) expect([place.isAdmitted, place.errors.length > 0]).toEqual([begin, !begin]);
    for (const place of old) expect(place.errors.length > 0).toBe(begin);
  });

  test.each([
    ["empty", ""],
    ["restored from the same snapshot again", "hash"],
  ])("one member of a restored cluster is enough to stop a directory that is %s", (_, source) => {
    const [a, b] = [new Place("m1", 3, "founding", "hash"), new Place("m2", 3, "founding", "hash")];
    meetAll(a, b);
    const second = new Place("m1", 3, "founding", source);
    second.meet(b);
    expect(second.errors).toEqual([expect.any(AdmissionError)]);
  });

  test("restored members stop if the old cluster has other voters, and so may have a majority without them", () => {
    const grown = Object.assign(new Place("m3", 3, "admitted"), { added: ["m4", "m5"] });
    for (const old of [grown, new Place("m3", 5, "admitted")]) {
      const restored = new Place("m1", 3, "founding", "hash");
      restored.meet(old);
      expect(restored.errors).toEqual([expect.any(AdmissionError)]);
    }
  });

  test("a restored member that comes late warns once of an old one, and joins the others", () => {
    const first = ["m1", "m2", "m3"].map((id) => new Place(id, 5, "founding", "hash"));
    meetAll(...first);
    const [late, old] = [new Place("m4", 5, "founding", "hash"), new Place("m5", 5, "admitted")];
    for (const other of first) for (const next of [other, old]) late.meet(next);
    expect([late.isAdmitted, late.errors, late.oldMembers]).toEqual([true, [], ["m5"]]);
  });

  test("a cluster that was restored twice from one snapshot has two histories", () => {
    const restore = (): readonly Place[] => IDS.slice(0, 3).map((id) => new Place(id, 3, "founding", "hash"));
    const [first, second] = [restore(), restore()];
    for (const [at, places] of [first, second].entries()) {
      meetAll(...places);
      expect(places.every(({ admission }) => admission.isUnmarked)).toBe(true);
      for (const { admission } of places) admission.onFounded(`process ${at}`, false);
    }
    const [left] = first.slice(2);
    for (const other of second.slice(0, 2)) expect(left?.meet(other)).toContain("different histories");
    expect(left?.errors).toHaveLength(1);
  });
});

test("members of an earlier version, without directory ids, are accepted", () => {
  const { admission } = new Place("m1", 3, "admitted");
  // The exact texts of the first released version.
  expect(admission.onFailure("This is no question of this version's.")).toBeNull();
  expect(admission.onFailure("This version does not know the question.")).toBeNull();
  expect(admission.onFailure("the member is starting")).toBe("the member is starting");
});

test("a new member says that it waits for the upgrade of those that can't admit it", () => {
  const admitted = new Place("m1", 3, "admitted");
  const joining = new Place("m2", 3, "joining", null);
  for (const { admission } of [admitted, joining]) admission.onFailure("This is no question of this version's.");
  joining.admission.onFailure("the member is starting");
  expect([admitted.waits, joining.waits]).toEqual([0, 1]);
});

test("a directory of an earlier version is recorded at the first contact, and others are refused then", () => {
  const upgraded = IDS.slice(0, 3).map((id) => new Place(id, 3, "admitted"));
  meetAll(...upgraded);
  const blank = new Place("m1", 3);
  for (const other of upgraded.slice(1)) expect(blank.meet(other)).toContain("another data directory");
});

test("members of earlier versions are known, since they have not introduced themselves", () => {
  const [a, b, c] = placesOf(3) as [Place, Place, Place];
  a.meet(b);
  expect([a, b, c].map(({ admission }) => admission.hasMet(["m1", "m2"]))).toEqual([true, true, false]);
  expect(a.admission.hasMet(IDS.slice(0, 3))).toBe(false);
});

test("a stranger is told whether it would be refused, and is not recorded", () => {
  const [a, b] = placesOf(2) as [Place, Place];
  const before = a.record;
  expect(a.admission.answer(null, b.admission.question())).toMatchObject({ mismatch: null, wasFounding: false });
  expect(a.record).toBe(before);
  expect(a.admission.answer(null, { type: "cluster" })).toBeNull();
});

test("a member can't introduce another one", () => {
  const [a, b] = placesOf(2) as [Place, Place];
  expect(a.admission.answer("m3", b.admission.question())).toMatchObject({ mismatch: "otherDirectory" });
});
