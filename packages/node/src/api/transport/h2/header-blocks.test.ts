import { expect, onTestFinished, test, vi } from "vitest";
import { FLAG, TYPE } from "./framing.ts";
import { HeaderBlocks } from "./header-blocks.ts";

test("each piece of an open block has its own memory, so it keeps neither what was read with it nor Node's pool", () => {
  const joining = vi.spyOn(Buffer, "concat");
  onTestFinished(() => joining.mockRestore());
  const texts: string[] = [];
  const blocks = new HeaderBlocks(100, (_, block) => texts.push(block.toString()));
  const read = Buffer.from("abcdef");

  blocks.onHeaders({ type: TYPE.headers, flags: 0, stream: 1, payload: read.subarray(0, 1) });
  blocks.onContinuation({ type: TYPE.continuation, flags: 0, stream: 1, payload: read.subarray(1, 3) });
  blocks.onContinuation({ type: TYPE.continuation, flags: FLAG.endHeaders, stream: 1, payload: read.subarray(3) });

  const sizes = joining.mock.lastCall?.[0].map(({ buffer }) => buffer.byteLength);
  expect([texts, sizes]).toEqual([["abcdef"], [1, 2, 3]]);
});
