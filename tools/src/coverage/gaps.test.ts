import { expect, test } from "vitest";
import { gapsIn } from "./gaps.ts";

/** The gaps if these parts of the source have never run. */
function gaps(source: string, ...parts: string[]) {
  const rangeOf = (part: string, count: number) => {
    return { startOffset: source.indexOf(part), endOffset: source.indexOf(part) + part.length, count };
  };
  const ranges = [rangeOf(source, 1), ...parts.map((part) => rangeOf(part, 0))];
  return gapsIn(source, [{ functionName: "", isBlockCoverage: true, ranges }]);
}

test("a gap begins at its first word, and includes the gaps within it", () => {
  const found = gaps("{ a();\n b(() =>\n c);\n d(); }", "() =>\n c", "\n b(() =>\n c);", " }");
  expect(found).toEqual([{ line: 2, text: "b(() => c);", isMinor: false }]);
});

test.each([
  ["return unchanged(state);", true],
  ['{ return refuse(config, state, request, "notLeader"); }', true],
  ['case "follower": return unchanged(state);', true],
  ["?? 0", true],
  ['case "transfer": return onTransferTimeout(state);', false],
  ["return unchanged(withRole(state, role));", false],
  ["? commitTo(state, index)", false],
])("%s is minor: %s", (code, isMinor) => {
  expect(gaps(`first(); ${code}`, code)).toMatchObject([{ isMinor }]);
});
