/** Reads the command line. */

import { parseArgs } from "node:util";
import { errorText } from "@quorate/core/words";
import { abilitiesOf, protocolNames } from "@quorate/node";
import { libraryComplaint } from "./c-library.ts";
import { CLIENTS, CLIENT_NAMES } from "./clients/index.ts";
import type { ClientName } from "./clients/index.ts";
import { findLibfaketime } from "./clocks.ts";
import { smallDiskComplaint } from "./full-disk.ts";
import { MEMORIES } from "./little-memory.ts";
import type { Memory } from "./little-memory.ts";
import { loadFor, memoryFor, PLANTS, PLANT_NAMES } from "./plants.ts";
import type { Plant } from "./plants.ts";
import type { RunOptions } from "./run.ts";
import { FAULT_NAMES } from "./schedule.ts";
import type { Fault, FaultName } from "./schedule.ts";

export type Words =
  | { readonly type: "help" }
  | { readonly type: "wrong"; readonly message: string }
  | {
      /** `allBugs`: a run for each bug, with these options and the bug's own faults and clients. */
      readonly type: "run" | "allBugs";
      readonly options: Omit<RunOptions, "note">;
      /** The faults that are left out, with the reasons. */
      readonly warnings: readonly string[];
    };

/** For each fault that this machine may not allow: the reason if it does not, else null. */
export type Complaints = { readonly [name in FaultName]?: () => string | null };

export const USAGE: string = `Usage: npm run faults -- [options]

  --seconds N          how long to inject faults (60, and until each kind of fault has happened)
  --seed N             determines the faults, 0 to ${2 ** 31 - 1} (the time)
  --faults a,b,...     of ${FAULT_NAMES.slice(0, 8).join(", ")},
                       ${FAULT_NAMES.slice(8).join(", ")} (all that this machine allows)
  --size N             members, 3 to 9 (3)
  --protocol NAME      what the members run: ${protocolNames.join(", ")} (${protocolNames[0] ?? ""})
  --snapshots N        commands between two snapshots (500)
  --memory AMOUNT      usual, or little: limits so low that the members' data don't fit (usual, unless a bug needs little)

  --load a,b,...       kinds of clients (all, or with --inject-bug those that reveal it):
${CLIENT_NAMES.map((name) => `                         ${name.padEnd(20)}${CLIENTS[name].about}`).join("\n")}
  --clients N          clients of the kind registers (8)
  --keys N             keys that these clients use (6)

  --all-bugs           put each of the following bugs into the members, one after the other, and see whether it is found
  --inject-bug a,b,... put these bugs into the members, all at once:
${PLANT_NAMES.map((name) => `                         ${name.padEnd(20)}${PLANTS[name].about} (found by: ${PLANTS[name].judge})`).join("\n")}
  --help               this

Exit codes: 0 nothing is wrong, 1 something is or may be, or a bug was not found, 64 wrong usage, 70 the run itself failed.`;

const LIMITS = {
  size: { low: 3, high: 9, otherwise: 3 },
  seconds: { low: 1, high: 1_000_000, otherwise: 60 },
  clients: { low: 1, high: 1_000, otherwise: 8 },
  keys: { low: 1, high: 1_000, otherwise: 6 },
  seed: { low: 0, high: 2 ** 31 - 1, otherwise: null },
  snapshots: { low: 10, high: 1_000_000, otherwise: 500 },
} as const;

class WordsError extends Error {}

type Values = { readonly [name: string]: string | boolean | undefined };

/** `now` is the default seed. */
export function readWords(args: readonly string[], now: number, complaints: Complaints): Words {
  try {
    const values = valuesOf(args);
    if (values["help"] === true) return { type: "help" };
    const isAllBugs = values["all-bugs"] === true;
    if (isAllBugs) demandNone(values, ["inject-bug", "plant", "faults", "load"]);
    // --plant is the flag's former name.
    const plants = plantsOf(values["inject-bug"] ?? values["plant"]);
    const script = values["faults"] === undefined ? plants.flatMap((plant) => plant.faults) : [];
    const protocol = protocolOf(values["protocol"]);
    const possible = { ...complaints, ...complaintsOf(protocol) };
    const { faults, warnings } = faultsOf(values["faults"], plants.length === 0 ? null : script, possible);
    const number = (name: keyof typeof LIMITS): number => numberOf(name, values[name], now);
    return {
      type: isAllBugs ? "allBugs" : "run",
      warnings,
      options: {
        seed: number("seed"),
        size: number("size"),
        protocol,
        seconds: number("seconds"),
        isWhole: values["seconds"] === undefined && script.length === 0,
        clients: number("clients"),
        keys: number("keys"),
        load: loadOf(values["load"], plants),
        snapshotCount: number("snapshots"),
        memory: memoryOf(values["memory"], plants),
        faults,
        script,
        plants,
      },
    };
  } catch (error) {
    if (error instanceof WordsError) return { type: "wrong", message: error.message };
    throw error;
  }
}

function valuesOf(args: readonly string[]): Values {
  const names = [...Object.keys(LIMITS), "faults", "inject-bug", "plant", "load", "protocol", "memory"];
  const options = Object.fromEntries(names.map((name) => [name, { type: "string" as const }]));
  const flags = { "all-bugs": { type: "boolean" }, help: { type: "boolean", short: "h" } } as const;
  try {
    return parseArgs({ args: [...args], options: { ...options, ...flags } }).values;
  } catch (error) {
    throw new WordsError(errorText(error));
  }
}

function demandNone(values: Values, names: readonly string[]): void {
  const given = names.find((name) => values[name] !== undefined);
  if (given !== undefined) throw new WordsError(`--all-bugs can't be combined with --${given}: each bug has its own.`);
}

function protocolOf(text: string | boolean | undefined): string {
  const [first = ""] = protocolNames;
  if (typeof text !== "string") return first;
  if (protocolNames.includes(text)) return text;
  throw new WordsError(
    `There is no protocol ${text === "" ? "without a name" : text}; there is ${protocolNames.join(", ")}.`,
  );
}

function memoryOf(text: string | boolean | undefined, plants: readonly Plant[]): Memory {
  if (typeof text !== "string") return memoryFor(plants, "usual");
  const memory = MEMORIES.find((name) => name === text);
  if (memory !== undefined) return memory;
  throw new WordsError(`--memory is ${text === "" ? "empty" : text}, and has to be ${MEMORIES.join(" or ")}.`);
}

function numberOf(name: keyof typeof LIMITS, text: string | boolean | undefined, now: number): number {
  const { low, high, otherwise } = LIMITS[name];
  if (typeof text !== "string") return otherwise ?? now;
  const value = /^\d{1,12}$/.test(text) ? Number(text) : NaN;
  if (value >= low && value <= high) return value;
  throw new WordsError(
    `--${name} is ${text === "" ? "empty" : text}, and has to be a whole number from ${low} to ${high}.`,
  );
}

function plantsOf(text: string | boolean | undefined): readonly Plant[] {
  return typeof text === "string" ? namedIn(text, "bug", PLANT_NAMES).map((name) => PLANTS[name]) : [];
}

/** The clients that the user named, or those that reveal the bugs, or all. */
function loadOf(text: string | boolean | undefined, plants: readonly Plant[]): readonly ClientName[] {
  if (typeof text === "string") return namedIn(text, "kind of clients", CLIENT_NAMES);
  return plants.length === 0 ? CLIENT_NAMES : loadFor(plants);
}

/** Faults that the user named or a bug needs must be possible; others are left out if they are not. */
function faultsOf(
  text: string | boolean | undefined,
  script: readonly Fault[] | null,
  complaints: Complaints,
): { readonly faults: readonly FaultName[]; readonly warnings: readonly string[] } {
  const impossible = (name: FaultName): string | null => complaints[name]?.() ?? null;
  const asked = typeof text === "string" ? namedIn(text, "fault", FAULT_NAMES) : namesOf(script);
  if (asked === null) {
    const reasons = new Map(FAULT_NAMES.map((name) => [name, impossible(name)]));
    return {
      faults: FAULT_NAMES.filter((name) => (reasons.get(name) ?? null) === null),
      warnings: [...reasons].flatMap(([name, reason]) => (reason === null ? [] : [`${name} is left out: ${reason}`])),
    };
  }
  for (const name of asked) {
    const reason = impossible(name);
    if (reason !== null) throw new WordsError(`The fault ${name} is not possible here: ${reason}.`);
  }
  return { faults: asked, warnings: [] };
}

function namesOf(script: readonly Fault[] | null): readonly FaultName[] | null {
  return script === null ? null : FAULT_NAMES.filter((name) => script.some(({ type }) => type === name));
}

/** The items of `known` that are named, in their order. */
function namedIn<Name extends string>(text: string, what: string, known: readonly Name[]): readonly Name[] {
  const names = text.split(",").map((name) => name.trim());
  const unknown = names.filter((name) => !known.some((of) => of === name));
  if (unknown.length > 0) {
    const said = unknown.map((name) => (name === "" ? "without a name" : name)).join(", ");
    throw new WordsError(`There is no ${what} ${said}; there is ${known.join(", ")}.`);
  }
  return known.filter((name) => names.includes(name));
}

/** The faults that a protocol does not allow. */
function complaintsOf(protocol: string): Complaints {
  const { changesMembers, movesLeadership } = abilitiesOf(protocol);
  const neverChange = (): string => `the members of ${protocol} never change`;
  return {
    ...(changesMembers ? {} : { churn: neverChange, lostDisk: neverChange }),
    ...(movesLeadership ? {} : { transfer: () => `${protocol} can't move leadership` }),
  };
}

/** The checks of this machine. */
export const MACHINE: Complaints = {
  full: smallDiskComplaint,
  power: libraryComplaint,
  slowDisk: libraryComplaint,
  clock: () =>
    findLibfaketime() === null
      ? "libfaketime is not installed; on Debian and Ubuntu: apt-get install libfaketime"
      : null,
};
