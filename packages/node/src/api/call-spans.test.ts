import { expect, test, vi } from "vitest";
import { spanned } from "./call-spans.ts";
import { fail, REQUEST_ERRORS } from "./errors.ts";

test("the span of a stream that is refused when it opens ends with that error", () => {
  const end = vi.fn<(error: string | null) => void>();
  const refusing = { kind: "stream", open: () => fail(REQUEST_ERRORS.learner) } as const;
  const [, method] = spanned(["/path", refusing], { call: () => ({ within: (work) => work(), end }) });
  if (method.kind !== "stream") throw new Error("A method with spans keeps its kind.");
  const stream = { send: () => true, queuedBytes: () => 0, finish: () => undefined };
  const { message } = REQUEST_ERRORS.learner;
  expect(() => method.open(stream, { metadata: () => undefined })).toThrow(message);
  expect(end).toHaveBeenCalledExactlyOnceWith(expect.stringContaining(message));
});
