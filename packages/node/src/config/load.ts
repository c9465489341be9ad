/** Reads a member's options from flags, environment and file. A flag overrides a variable, which overrides the file. */

import { ETCD_ONLY } from "./etcd-flags.ts";
import { ConfigError } from "./problems.ts";
import { checkConsistency } from "./consistency.ts";
import { readConfigFile } from "./file.ts";
import type { FlagValues } from "./flag-values.ts";
import { FLAG_NAMES, FLAGS, variableOf } from "./flags.ts";
import type { FlagName } from "./flags.ts";
import type { Given } from "./given.ts";
import { emptySettings, lostFlags, lostOrigins } from "./lost-settings.ts";
import type { NodeOptions } from "./options.ts";
import { optionsOf } from "./resolve.ts";
import { didYouMean } from "@quorate/core/words";

/** `serve`: to run now. `restore`: only to identify the members; their addresses are not needed until they run. */
export type Purpose = "serve" | "restore";

export type Sources = {
  readonly purpose: Purpose;
  /** Values of the flags on the command line, without their dashes. */
  readonly flags: ReadonlyMap<FlagName, string>;
  readonly environment: Readonly<Record<string, string | undefined>>;
  readonly configFile: string | null;
  /** Problems already found in the command line. */
  readonly problems: readonly string[];
  /** The available protocols. */
  readonly protocols: readonly string[];
};

/** Variables that don't belong to a member's flags. */
const OTHER_VARIABLES: ReadonlySet<string> = new Set(
  ["config-file", "endpoints", "cacert", "cert", "key", "command-timeout", "dial-timeout", "test-report"].map(
    variableOf,
  ),
);

/**
 * A member's options, with warnings.
 *
 * @throws ConfigError with all errors
 */
export function loadOptions(sources: Sources): { readonly options: NodeOptions; readonly warnings: readonly string[] } {
  const path = sources.configFile ?? sources.environment[variableOf("config-file")] ?? null;
  const file = path === null || path === "" ? { given: [], problems: [] } : readConfigFile(path);
  const problems = [...sources.problems, ...file.problems];
  const given = new Map<FlagName, Given>();
  for (const one of [...file.given, ...fromEnvironment(sources.environment), ...fromFlags(sources.flags)]) {
    given.set(one.name, one);
  }
  const { values, unreadable } = readValues(given, problems);
  const label = (name: FlagName): string => given.get(name)?.label ?? `--${name}`;
  const together: string[] = [];
  const resolved = optionsOf(values, label, together);
  if (resolved !== null)
    checkConsistency(
      { values, options: resolved, label, protocols: sources.protocols, problems: together },
      sources.purpose,
    );
  for (const problem of together) if (!isAbout(problem, unreadable, label)) problems.push(problem);
  if (resolved === null || problems.length > 0) throw new ConfigError(problems);
  const blank = (file.blank ?? []).filter(({ name }) => !given.has(name));
  const warnings = [
    ...(file.warnings ?? []),
    ...emptySettings([...given.values(), ...blank], resolved),
    ...(sources.configFile === "" ? ["--config-file is empty, so no file is read."] : []),
    ...lostFlags(sources.flags),
    ...lostOrigins(values.cors, label("cors")),
    ...unknownVariables(sources.environment),
    ...etcdVariables(sources.environment, given, path),
    ...etcdOnlyVariables(sources.environment),
  ];
  return { options: resolved, warnings };
}

function fromFlags(flags: Sources["flags"]): readonly Given[] {
  return [...flags].map(([name, text]) => ({ name, text, label: `--${name}` }));
}

/** As in etcd, an empty variable counts as unset. */
function fromEnvironment(environment: Sources["environment"]): readonly Given[] {
  return FLAG_NAMES.flatMap((name) => {
    const label = variableOf(name);
    const text = environment[label] ?? "";
    return text === "" ? [] : [{ name, text, label }];
  });
}

/**
 * The values of all flags. For an invalid one, adds to `problems` and uses its default, so that the other flags can be checked
 * as well.
 */
function readValues(
  given: ReadonlyMap<FlagName, Given>,
  problems: string[],
): { readonly values: FlagValues; readonly unreadable: readonly FlagName[] } {
  const values: Partial<Record<FlagName, unknown>> = {};
  const unreadable: FlagName[] = [];
  for (const name of FLAG_NAMES) {
    const { schema, fallback } = FLAGS[name];
    const one = given.get(name);
    const result = schema.safeParse(one?.text ?? fallback);
    values[name] = result.success ? result.data : schema.parse(fallback);
    if (result.success) continue;
    unreadable.push(name);
    const expected = result.error.issues.map(({ message }) => message).join("; ");
    problems.push(`${one?.label ?? `--${name}`} is "${one?.text ?? ""}": it has to be ${expected}.`);
  }
  if (!isFlagValues(values)) throw new Error("a flag has no value");
  return { values, unreadable };
}

/** Flags whose defaults or checks depend on another flag. */
const FOLLOWING: Partial<Readonly<Record<FlagName, readonly FlagName[]>>> = {
  "listen-peer-urls": ["initial-advertise-peer-urls"],
  "listen-client-urls": ["advertise-client-urls", "listen-metrics-urls"],
  "auto-compaction-mode": ["auto-compaction-retention"],
  "auto-tls": ["cert-file", "key-file"],
  "peer-client-cert-auth": ["peer-trusted-ca-file"],
};

/** Whether a problem may be caused by the default used for an invalid flag. It is then not reported. */
function isAbout(problem: string, unreadable: readonly FlagName[], label: (name: FlagName) => string): boolean {
  const names = unreadable.flatMap((name) => [name, ...(FOLLOWING[name] ?? [])]);
  const words = problem.split(/[\s,:;.]+/);
  return names.some((name) => words.includes(`--${name}`) || words.includes(label(name)));
}

/** Each value comes from its own flag's schema, so it has the right type. */
function isFlagValues(values: Partial<Record<FlagName, unknown>>): values is FlagValues {
  return FLAG_NAMES.every((name) => name in values);
}

function unknownVariables(environment: Sources["environment"]): readonly string[] {
  const known = new Set(FLAG_NAMES.map(variableOf));
  const ofEtcd = new Set([...ETCD_ONLY.keys()].map(variableOf));
  return Object.keys(environment)
    .filter((key) => key.startsWith("QUORATE_") && !known.has(key) && !ofEtcd.has(key) && !OTHER_VARIABLES.has(key))
    .map((key) => `The variable ${key} belongs to no flag and is ignored.${didYouMean(key, [...known])}`);
}

/** A member that is started with etcd's environment would use defaults in silence, such as that of no client certificates. */
function etcdVariables(
  environment: Sources["environment"],
  given: ReadonlyMap<FlagName, Given>,
  configFile: string | null,
): readonly string[] {
  const unset = [
    ...FLAG_NAMES.filter((name) => !given.has(name)),
    ...((configFile ?? "") === "" ? ["config-file"] : []),
  ];
  return unset.map(variableOf).flatMap((own) => {
    const etcds = own.replace("QUORATE_", "ETCD_");
    return (environment[etcds] ?? "") === ""
      ? []
      : [`The variable ${etcds} is etcd's and is ignored. Set ${own} instead.`];
  });
}

/** Some of these restrict who may connect, so the operator has to know that they have no effect. */
function etcdOnlyVariables(environment: Sources["environment"]): readonly string[] {
  return [...ETCD_ONLY].flatMap(([flag, advice]) =>
    [variableOf(flag), variableOf(flag).replace("QUORATE_", "ETCD_")]
      .filter((key) => (environment[key] ?? "") !== "")
      .map((key) => `The variable ${key} is ignored, since only etcd has --${flag}; ${advice}.`),
  );
}
