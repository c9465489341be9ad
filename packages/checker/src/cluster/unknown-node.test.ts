import { expect, test } from "vitest";
import { unknownNodeText } from "./unknown-node.ts";

test("a number in place of a name is not said to be missing among names that look the same", () => {
  expect(unknownNodeText(2, ["1", "2"])).toBe('2, but names of nodes are texts: write "2".');
  expect(unknownNodeText("boc", ["ada", "bob"])).toBe("boc, which is not one of the nodes ada, bob. Did you mean bob?");
});
