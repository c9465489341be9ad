import { describe, expect, onTestFinished, test, vi } from "vitest";
import { FakeClock } from "../shell/fake-clock.ts";
import { put } from "../store/testing/requests.ts";
import { once } from "./session-machine.ts";
import type { Once } from "./session-machine.ts";
import { withApplyFailures } from "./apply-failures.ts";
import { initial, open, turn } from "./testing/replication-rig.ts";

/** The store, except that it fails to apply one command with `error`. */
function failing(error: Error): { readonly machine: typeof once; readonly told: unknown[] } {
  const told: unknown[] = [];
  const apply: typeof once.apply = (state, command, index) => {
    if (command.type === "put" && command.key === "poison") throw error;
    return once.apply(state, command, index);
  };
  return { machine: withApplyFailures({ ...once, apply }, (...of) => told.push(of)), told };
}

describe("a command that can't be applied", () => {
  test("changes nothing, is answered with an error, and the next one is applied", () => {
    const error = new RangeError("Maximum call stack size exceeded");
    const { machine, told } = failing(error);
    const before: Once["state"] = machine.apply(machine.initial, put("a", "1"), 1).state;
    const { state, result } = machine.apply(before, put("poison", "1"), 2);
    expect(state).toBe(before);
    expect(result).toEqual({ result: { ok: false, error: "applyFailed", revision: 2 }, applied: null });
    expect(told).toEqual([[2, put("poison", "1"), error]]);
    expect(machine.apply(state, put("b", "2"), 3).result.result).toMatchObject({ ok: true, revision: 3 });
  });

  test.each([
    ["a number out of range", () => Buffer.alloc(1).writeUInt8(256)],
    ["a place outside of a buffer", () => Buffer.alloc(1).readUInt32LE()],
    ["a wrong type", () => Buffer.from(null as never)],
  ])("because it passes %s to Node does not end a member", async (_, mistake) => {
    const clock = new FakeClock();
    const member = open({ clock, commandsMax: 1_000 });
    onTestFinished(() => member.stop());
    member.begin();
    while (member.view.commitIndex === 0) {
      clock.advance(50);
      await turn();
    }
    const apply = vi.spyOn(once, "apply").mockImplementationOnce(() => mistake() as never);
    onTestFinished(() => apply.mockRestore());
    expect(await member.propose(put("poison", "1"))).toMatchObject({ ok: false, error: "applyFailed" });
    expect(await member.propose(put("next", "1"))).toMatchObject({ ok: true });
  });

  test("does not keep a member from starting whose log has it", async () => {
    const clock = new FakeClock();
    let disk = { durable: initial, committed: 0 };
    const write = async (durable: typeof initial, committed: number) => void (disk = { durable, committed });
    const started = async () => {
      const member = open({ clock, commandsMax: 1_000, write, ...disk });
      onTestFinished(() => member.stop());
      member.begin();
      while (member.view.leader === null) {
        clock.advance(50);
        await turn();
      }
      return member;
    };
    const first = await started();
    for (const key of ["before", "poison", "after"]) await first.propose(put(key, "1"));
    first.stop();
    const apply = once.apply.bind(once);
    const spy = vi.spyOn(once, "apply").mockImplementation((state, command, index) => {
      if (command.type === "put" && command.key === "poison") throw new RangeError("Maximum call stack size exceeded");
      return apply(state, command, index);
    });
    onTestFinished(() => spy.mockRestore());

    const again = await started();

    // The store begins with revision 1.
    expect(await again.propose(put("next", "1"))).toMatchObject({ ok: true, revision: 4 });
  });

  test.each([
    ["database", Object.assign(new Error("MDB_PANIC"), { code: -30_795 })],
    [
      "memory for a string",
      Object.assign(new Error("Failed to allocate memory"), { code: "ERR_MEMORY_ALLOCATION_FAILED" }),
    ],
    ["disk", Object.assign(new Error("EIO: i/o error, read"), { code: "EIO" })],
    ["memory", new RangeError("Array buffer allocation failed")],
  ])("because of this member's %s ends the member, since the others apply it", (_, error) => {
    const { machine, told } = failing(error);
    expect(() => machine.apply(machine.initial, put("poison", "1"), 1)).toThrow(error);
    expect(told).toEqual([]);
  });
});
