import { expect, test, vi } from "vitest";
import { spanned } from "./call-spans.ts";
import { fail, REQUEST_ERRORS } from "./errors.ts";
import { CODE } from "./status.ts";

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

test.for([
  ["its deadline", CODE.deadlineExceeded, expect.stringContaining("the reason")],
  ["its client", CODE.cancelled, null],
] as const)("the span of a stream that is ended by %s says whether that is an error", ([, code, fault]) => {
  const end = vi.fn<(error: string | null) => void>();
  const nothing = (): void => undefined;
  const open = () => ({ message: nothing, end: nothing, drained: nothing, closed: nothing });
  const [, method] = spanned(["/path", { kind: "stream", open }], { call: () => ({ within: (work) => work(), end }) });
  if (method.kind !== "stream") throw new Error("A method with spans keeps its kind.");
  const stream = { send: () => true, queuedBytes: () => 0, finish: nothing };
  method.open(stream, { metadata: () => undefined }).closed({ code, message: "the reason" });
  expect(end).toHaveBeenCalledExactlyOnceWith(fault);
});
