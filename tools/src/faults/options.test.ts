import { expect, test } from "vitest";
import { readWords } from "./options.ts";
import { CLIENT_NAMES } from "./clients/index.ts";
import { PLANTS } from "./plants.ts";
import { FAULT_NAMES } from "./schedule.ts";

const NOW = 42;

test("the defaults are a minute or more, with all faults on three members, and the time as the seed", () => {
  expect(readWords([], NOW, {})).toEqual({
    type: "run",
    warnings: [],
    options: {
      seed: NOW,
      size: 3,
      protocol: "raft",
      seconds: 60,
      isWhole: true,
      load: CLIENT_NAMES,
      clients: 8,
      keys: 6,
      snapshotCount: 500,
      memory: "usual",
      faults: FAULT_NAMES,
      script: [],
      plants: [],
    },
  });
});

test("options are read", () => {
  const words = readWords(["--size", "5", "--seed", "0", "--faults", "pause, kill"], NOW, {});
  expect(words).toMatchObject({ type: "run", options: { size: 5, seed: 0, faults: ["kill", "pause"] } });
  expect(readWords(["--seconds", "9", "--load", "leases"], NOW, {})).toMatchObject({
    options: { seconds: 9, isWhole: false, load: ["leases"] },
  });
  expect(readWords(["--all-bugs"], NOW, {})).toMatchObject({ type: "allBugs", options: { seed: NOW } });
  expect(readWords(["--help", "--size", "x"], NOW, {})).toEqual({ type: "help" });
});

test("members have little memory if it is asked for, or if a bug needs it", () => {
  expect(readWords(["--memory", "little"], NOW, {})).toMatchObject({ options: { memory: "little" } });
  expect(readWords(["--inject-bug", "noSync,skippedKeys"], NOW, {})).toMatchObject({ options: { memory: "little" } });
  expect(readWords(["--inject-bug", "noSync"], NOW, {})).toMatchObject({ options: { memory: "usual" } });
  expect(readWords(["--memory", "128"], NOW, {})).toEqual({
    type: "wrong",
    message: "--memory is 128, and has to be usual or little.",
  });
});

test("faults that a protocol does not allow are left out with a warning, or rejected if they were named", () => {
  const faults = FAULT_NAMES.filter((name) => name !== "churn" && name !== "lostDisk");
  expect(readWords(["--protocol", "fixed-leader"], NOW, {})).toMatchObject({
    warnings: ["churn", "lostDisk"].map((name) => `${name} is left out: the members of fixed-leader never change`),
    options: { protocol: "fixed-leader", faults },
  });
  expect(readWords(["--protocol", "fixed-leader", "--faults", "churn"], NOW, {})).toEqual({
    type: "wrong",
    message: "The fault churn is not possible here: the members of fixed-leader never change.",
  });
});

test("a bug comes with the faults and the clients that reveal it, unless others are named", () => {
  const plants = [PLANTS.staleReads, PLANTS.lostEvents];
  expect(readWords(["--plant", "lostEvents,staleReads"], NOW, {})).toMatchObject({
    options: { plants, faults: ["partition"], script: PLANTS.staleReads.faults, load: ["registers"] },
  });
  expect(readWords(["--inject-bug", "staleReads", "--faults", "kill", "--load", "leases"], NOW, {})).toMatchObject({
    options: { plants: [PLANTS.staleReads], faults: ["kill"], script: [], load: ["leases"] },
  });
});

test("faults that the machine does not allow are left out with a warning, or rejected if they were named", () => {
  const complaints = { full: () => "there is no mount" };
  const faults = FAULT_NAMES.filter((name) => name !== "full");
  expect(readWords([], NOW, complaints)).toMatchObject({
    warnings: ["full is left out: there is no mount"],
    options: { faults },
  });
  expect(readWords(["--faults", "full"], NOW, complaints)).toEqual({
    type: "wrong",
    message: "The fault full is not possible here: there is no mount.",
  });
});

test.each<[readonly string[], RegExp]>([
  [["--size", "2"], /^--size is 2, and has to be a whole number from 3 to 9\.$/],
  [["--size", "three"], /^--size is three, and has to be a whole number from 3 to 9\.$/],
  [["--size="], /^--size is empty, and has to be a whole number from 3 to 9\.$/],
  [["--seconds", "0"], /^--seconds is 0, and has to be a whole number from 1 to 1000000\.$/],
  [["--seconds", "1e9"], /^--seconds is 1e9/],
  [["--seed=-1"], /^--seed is -1, and has to be a whole number from 0 to 2147483647\.$/],
  [["--seed", "2147483648"], /^--seed is 2147483648/],
  [["--seed", "1.5"], /^--seed is 1\.5/],
  [["--faults", "kill,fire"], /^There is no fault fire; there is kill, .*slowDisk\.$/],
  [["--load", "readers"], /^There is no kind of clients readers; there is registers, /],
  [["--protocol", "paxos"], /^There is no protocol paxos; there is raft, /],
  [["--all-bugs", "--faults", "kill"], /^--all-bugs can't be combined with --faults: each bug has its own\.$/],
  [["--faults", ""], /^There is no fault without a name; there is kill/],
  [["--plant", "tree"], /^There is no bug tree; there is noSync, noDatabaseSync, staleReads/],
  [["--sise", "3"], /Unknown option '--sise'/],
  [["kill"], /Unexpected argument 'kill'/],
])("%j is wrong", (args, message) => {
  const words = readWords(args, NOW, {});
  expect(words.type).toBe("wrong");
  expect(words.type === "wrong" ? words.message : "").toMatch(message);
});
