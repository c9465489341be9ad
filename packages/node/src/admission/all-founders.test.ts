/** `--initial-cluster-quorum all`. */

import { expect, test } from "vitest";
import { admitted, meetAll, Place, placesOf } from "./testing/places.ts";

function waiting(place: Place): Place {
  place.waitsForAll = true;
  place.restart();
  return place;
}

test.each([1, 2, 3, 4, 5])("a cluster of %i begins when its last member comes", (size) => {
  const places = placesOf(size).map(waiting);
  const first = places.slice(1);
  meetAll(...first);
  expect(admitted(...first)).not.toContain(true);
  meetAll(...places);
  expect(admitted(...places)).not.toContain(false);
});

test.each([3, 4, 5])("if all disks of %i but one are lost, the empty ones wait, and that one refuses them", (size) => {
  const [kept, ...lost] = placesOf(size).map(waiting) as [Place, ...Place[]];
  meetAll(kept, ...lost);
  const empty = lost.map(({ id }) => waiting(new Place(id, size)));
  meetAll(...empty);
  meetAll(kept, ...empty);
  expect(admitted(...empty)).not.toContain(true);
  expect(empty.every(({ errors }) => errors.length > 0)).toBe(true);
});

test("an empty member whose flags say that the cluster exists does not show that", () => {
  const empty = [new Place("m1", 5, "joining", null), ...placesOf(5).slice(1, 4)].map(waiting);
  meetAll(...empty);
  expect(admitted(...empty)).not.toContain(true);
});

test("a founder that went down while the others began does not need all of them later", () => {
  const [late, ...others] = placesOf(5).map(waiting) as [Place, ...Place[]];
  for (const other of others) other.meet(late);
  meetAll(...others);
  expect(admitted(late, ...others)).toEqual([false, true, true, true, true]);
  late.restart();
  meetAll(late, ...others.slice(1));
  expect(late.isAdmitted).toBe(true);
});

test("a member that joins needs only a majority", () => {
  const others = placesOf(5).slice(1, 4);
  meetAll(...others);
  const joining = waiting(new Place("m1", 5, "joining", null));
  meetAll(joining, ...others);
  expect(joining.isAdmitted).toBe(true);
});
