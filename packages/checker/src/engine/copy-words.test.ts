import * as fc from "fast-check";
import { expect, test } from "vitest";
import { copyWords } from "./copy-words.ts";

test("copies any number of words, and changes no others", async () => {
  await fc.assert(
    fc.property(fc.nat(5), fc.nat(13), fc.nat(5), (begin, count, to) => {
      const source = Int32Array.from({ length: 20 }, (_, place) => place + 1);
      const [target, expected] = [new Int32Array(20), new Int32Array(20)];
      expected.set(source.subarray(begin, begin + count), to);
      copyWords(source, begin, begin + count, target, to);
      expect(target).toEqual(expected);
    }),
  );
});
