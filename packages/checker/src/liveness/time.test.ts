/** In a synchronous cluster time has to pass, and a timer fires unless it is set again; worked out by hand. */

import { describe, expect, test } from "vitest";
import { violationText } from "../report/text.ts";
import { run } from "../run.ts";
import { systemOf } from "../subject.ts";
import { clear, scriptedCluster, send, set } from "../testing/scripted.ts";
import type { ScriptedOptions as Options, Scripts } from "../testing/scripted.ts";
import { replay } from "../trace/replay.ts";

/** Whether bob's alarm fires in the end; if not, the report's last sentence. */
async function alarm(scripts: Scripts, options: Options): Promise<string> {
  const subject = scriptedCluster(scripts, options);
  const [property] = (await run(subject)).properties;
  if (property === undefined || property.trace === null) return property?.verdict ?? "";
  expect(replay(systemOf(subject), property.trace, { property: "fires", kind: "eventually" }).verdict).toBe("violated");
  return `${property.trace.at(-1)?.action?.name}: ${violationText(property, property.trace.length).split(". ").at(-1)}`;
}

const ada = { start: [set("tick")], tick: [send("bob", "beat"), set("tick")] };

describe.each(["any", "equal"] as const)("with phases %s", (phases) => {
  const synchrony = { timers: { tick: 1, alarm: 3 }, since: "start", phases } as const;
  const faults = { byzantine: ["ada"] };

  test("a liar keeps a timer from firing, as a correct node does", async () => {
    const bob = { start: [set("alarm")], beat: [set("alarm")] };
    expect(await alarm({ ada, bob }, { synchrony })).toMatch(/may repeat for ever/);
    expect(await alarm({ ada, bob }, { synchrony, faults })).toBe("forge beat: Its last step may repeat for ever.");
  });

  test("but not by messages that leave it running", async () => {
    const bob = { start: [set("alarm")], beat: [send("bob", "note")] };
    // Two in flight would stop time, and have no end.
    const constraint: Options["constraint"] = (s) => s.messages.length <= 1;
    expect(await alarm({ ada, bob }, { synchrony, faults, constraint })).toBe("holds");
  });

  test("of two timers that are due together, one may always be first and set the other again", async () => {
    const bob = { start: [set("tick"), set("alarm")], tick: [set("tick"), set("alarm")] };
    const together = { ...synchrony, timers: { tick: 1, alarm: 1 } };
    expect(await alarm({ bob }, { synchrony: together })).toMatch(/^timeout tick: /);
    expect(await alarm({ bob }, { synchrony: together, fairness: { timeout: "strong" } })).toBe("holds");
  });

  test("a strongly fair timer need not fire if it ends each time before it is due, whatever other timers run", async () => {
    const bob = { start: [set("alarm")] };
    const options: Options = {
      synchrony,
      faults: { crashRecovery: "unlimited", mayCrash: ["bob"] },
      fairness: { timeout: "strong", restart: "weak" },
    };
    const ticking = { start: [set("tick")], tick: [set("tick")] };
    expect(await alarm({ bob }, options)).toMatch(/may repeat for ever/);
    expect(await alarm({ ada: ticking, bob }, options)).toMatch(/may repeat for ever/);
  });

  test("in the loop of a counterexample, each strongly fair timer fires that is due in it", async () => {
    const both = [set("tick"), set("tock")];
    const options: Options = {
      synchrony: { ...synchrony, timers: { tick: 1, tock: 1 } },
      fairness: { timeout: "strong" },
    };
    const [property] = (await run(scriptedCluster({ bob: { start: both, tick: both, tock: both } }, options)))
      .properties;
    const loop = property?.trace?.slice(property.ending?.loop).map(({ action }) => action?.name ?? "");
    expect(loop?.toSorted()).toEqual(["timeout tick", "timeout tock"]);
  });

  test("crashes of another node don't stop time", async () => {
    const scripts = { ada: { start: [set("tick")], tick: [set("tick")] }, bob: { start: [set("alarm")] } };
    const options: Options = { synchrony, faults: { crashRecovery: "unlimited", mayCrash: ["ada"] } };
    expect(await alarm(scripts, { ...options, fairness: { restart: "weak" } })).toBe("holds");
    expect(await alarm(scripts, { ...options, fairness: { timeout: "none" } })).toMatch(/nothing more has to happen/);
  });

  test("a liar need not send anything", async () => {
    const bob = { beat: [set("alarm")] };
    expect(await alarm({ ada, bob }, { synchrony, faults })).toMatch(/nothing more has to happen/);
  });

  test("a liar may have the only timer cleared, and set again a step later", async () => {
    const bob = { start: [set("alarm")], beat: [clear("alarm"), send("bob", "note")], "own note": [set("alarm")] };
    const constraint: Options["constraint"] = (s) => s.messages.length <= 1;
    expect(await alarm({ ada, bob }, { synchrony, faults, constraint })).toMatch(/may repeat for ever/);
  });

  test("a liar keeps a timer from firing through a correct node", async () => {
    const scripts = {
      ada: { start: [send("cyn", "go")] },
      bob: { start: [set("alarm")], beat: [set("alarm")] },
      cyn: { go: [send("bob", "beat")] },
    };
    const network: Options["network"] = { order: "fifo", cut: [["ada", "bob"]] };
    const options: Options = { synchrony, faults, network, constraint: (s) => s.messages.length <= 1 };
    expect(await alarm(scripts, options)).toMatch(/may repeat for ever/);
  });

  test("a liar that sets one timer does not hold up another", async () => {
    const scripts = { ada: { start: [send("cyn", "go")] }, bob: { start: [set("alarm")] }, cyn: { go: [set("tick")] } };
    expect(await alarm(scripts, { synchrony, faults })).toBe("holds");
  });

  test("a node without timers need not crash", async () => {
    const eventually: Options["eventually"] = { fires: (s) => !s.node("bob").up };
    const ending = await alarm({ bob: {} }, { synchrony, faults: { crashStop: 1 }, eventually });
    expect(ending).toMatch(/nothing more has to happen/);
  });

  test("nor need one whose messages never let its timer fire", async () => {
    const [ping, pong] = [send("bob", "ping"), send("bob", "pong")];
    const bob = { start: [set("alarm"), ping], "own ping": [pong], "own pong": [ping] };
    const eventually: Options["eventually"] = { fires: (s) => !s.node("bob").up };
    expect(await alarm({ bob }, { synchrony, faults: { crashStop: 1 }, eventually })).toMatch(/may repeat for ever/);
  });

  test("a liar's messages don't count as time before the cluster is synchronous", async () => {
    const bob = { start: [set("tick")], tick: [set("wait")], wait: [set("alarm")], beat: [send("bob", "note")] };
    const constraint: Options["constraint"] = (s) => s.messages.length <= 1;
    const later = { timers: { tick: 1, wait: 1, alarm: 3 }, phases };
    expect(await alarm({ ada, bob }, { synchrony: later, faults, constraint })).toBe("holds");
  });

  test("a node that is down need not restart", async () => {
    const ending = await alarm({ bob: { start: [set("alarm")] } }, { synchrony, faults: { crashRecovery: 1 } });
    expect(ending).toMatch(/nothing more has to happen/);
  });

  test("a node may crash again and again before its timer is due", async () => {
    const options: Options = { synchrony, faults: { crashRecovery: "unlimited" }, fairness: { restart: "weak" } };
    expect(await alarm({ bob: { start: [set("alarm")] } }, options)).toMatch(/may repeat for ever/);
  });
});

test("a node that restarts again and again may set another one's timer in time", async () => {
  const scripts = { ada: { start: [send("bob", "beat")] }, bob: { start: [set("alarm")], beat: [set("alarm")] } };
  const ending = await alarm(scripts, {
    synchrony: { timers: { alarm: 3 }, since: "start" },
    faults: { crashRecovery: "unlimited", mayCrash: ["ada"] },
    constraint: (s) => s.messages.length <= 1,
  });
  expect(ending).toMatch(/may repeat for ever/);
});

describe.each([1, 300])("a strongly fair timer of length %i need not fire if it is set again halfway", (length) => {
  const bob = { start: [set("alarm")], beat: [set("alarm")] };
  const options: Options = {
    synchrony: { timers: { tick: length, alarm: length }, since: "start" },
    fairness: { timeout: "strong" },
  };

  test.each<[string, NonNullable<Options["faults"]>]>([
    ["a liar", { byzantine: ["ada"] }],
    ["a node that restarts", { crashRecovery: "unlimited", mayCrash: ["ada"] }],
  ])("by %s", async (_, faults) => {
    const constraint: Options["constraint"] = (s) => s.messages.length <= 1;
    const ending = await alarm({ ada: { start: [send("bob", "beat")] }, bob }, { ...options, faults, constraint });
    expect(ending).toMatch(/may repeat for ever/);
  });

  test("by two nodes that take turns, while one alone is not enough", async () => {
    expect(await alarm({ ada, cyn: ada, bob }, options)).toMatch(/may repeat for ever/);
    expect(await alarm({ ada, bob }, options)).toBe("holds");
  });
});
