import { afterEach, expect, test, vi } from "vitest";
import { HeldRevision, KEPT_MS } from "./held-revision.ts";
import { longMessage } from "./long-message.ts";
import { ApiMember } from "./member.ts";
import { partOf } from "./message-parts.ts";
import { TestBackend } from "./testing/backend.ts";
import { TEST_LIMITS } from "./testing/serve.ts";

afterEach(() => void vi.useRealTimers());

test.each(["its call is closed", "its client is slow", "some seconds have passed"] as const)(
  "an answer keeps its place for sending until %s",
  (end) => {
    vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] });
    const backend = new TestBackend();
    const member = new ApiMember(backend, TEST_LIMITS, () => undefined);
    const [leave, onClosed] = [vi.fn(), vi.fn()];
    const call = {
      client: { isOver: false, metadata: () => undefined, onClosed },
      reading: { run: vi.fn(), demandSendingPlace: vi.fn(), keepSendingPlace: () => leave },
    };
    const held = new HeldRevision(backend, backend.store(), 1);
    const { answer } = longMessage(member, "/path", held, partOf(Buffer.from("answer")), call);
    vi.advanceTimersByTime(KEPT_MS - 1);
    expect(leave).not.toHaveBeenCalled();
    if (end === "its call is closed") onClosed.mock.calls[0]?.[0]();
    else if (end === "some seconds have passed") vi.advanceTimersByTime(1);
    else if ("onWait" in answer) answer.onWait();
    expect(leave).toHaveBeenCalled();
  },
);
