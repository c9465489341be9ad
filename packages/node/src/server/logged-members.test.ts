import { expect, test } from "vitest";
import { addressesIn } from "./logged-members.ts";
import { A, B, member } from "./testing/membership-rig.ts";

const init = { type: "membersInit", members: [member(A), member(B)] };
const move = (id: string, to: string) => ({ type: "memberUpdate", id, peerUrls: [to] });

test("a later move does not hide an earlier one, since it may be refused", () => {
  const pending = [{ type: "memberAdd", member: member(B) }, move(B, "http://first:1"), move(B, "http://second:1")];
  expect([...addressesIn([], pending, [member(A)])]).toEqual([
    [B, ["http://second:1", "http://first:1", `http://${B}:1`]],
  ]);
});

test("applied commands only tell of members that have left the list", () => {
  expect([...addressesIn([init, move(A, "http://refused:1")], [], [member(A)])]).toEqual([[B, [`http://${B}:1`]]]);
});
