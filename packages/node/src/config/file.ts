/** A member's configuration file: YAML or JSON, with etcd's keys. */

import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import type * as Yaml from "yaml";
import * as z from "zod";
import { ETCD_ONLY } from "./etcd-flags.ts";
import { FLAG_NAMES, FLAGS, isFlagName } from "./flags.ts";
import type { FlagName } from "./flags.ts";
import type { Given } from "./given.ts";
import { ConfigError } from "./problems.ts";
import { didYouMean, errorText } from "@quorate/core/words";

const scalar = z.union([z.string(), z.number(), z.boolean()]);
const entry = z.union([scalar, z.array(scalar), z.null()]);
const section = z.record(z.string(), entry);
const file = z.record(z.string(), z.union([entry, section]));
/** A value without quotes, as it stands in the file. */
const written = z.object({ type: z.literal("PLAIN"), source: z.string() });
type Entry = z.infer<typeof entry>;

/** The sections of etcd's file, and the flags for their keys. */
const SECTIONS: ReadonlyMap<string, ReadonlyMap<string, FlagName>> = new Map<string, ReadonlyMap<string, FlagName>>([
  [
    "client-transport-security",
    new Map<string, FlagName>([
      ["cert-file", "cert-file"],
      ["key-file", "key-file"],
      ["client-cert-auth", "client-cert-auth"],
      ["trusted-ca-file", "trusted-ca-file"],
      ["auto-tls", "auto-tls"],
    ]),
  ],
  [
    "peer-transport-security",
    new Map<string, FlagName>([
      ["cert-file", "peer-cert-file"],
      ["key-file", "peer-key-file"],
      ["client-cert-auth", "peer-client-cert-auth"],
      ["trusted-ca-file", "peer-trusted-ca-file"],
      ["allowed-cn", "peer-cert-allowed-cn"],
      ["allowed-hostname", "peer-cert-allowed-hostname"],
    ]),
  ],
]);

/**
 * The flags in the file at `path`, errors in its other keys, and warnings of values that are probably not meant.
 *
 * @throws ConfigError if there is no such file, or it is not a mapping
 */
export function readConfigFile(path: string): {
  readonly given: readonly Given[];
  readonly problems: readonly string[];
  /** Absent if there is none. */
  readonly warnings?: readonly string[];
  /** The keys without a value, which count as not given. Absent if there is none. */
  readonly blank?: readonly Given[];
} {
  const { data, document } = parse(path, read(path));
  const content = file.safeParse(data);
  if (!content.success) {
    const [issue] = content.error.issues;
    const key = issue === undefined || issue.path.length === 0 ? "" : ` (see ${issue.path.join(".")})`;
    throw new ConfigError([`${path} has to be a mapping from flags to their values${key}, such as "name: a".`]);
  }
  const given: Given[] = [];
  const blank: Given[] = [];
  const problems: string[] = [];
  const warnings = document.warnings.map(
    ({ message }) => `${path} may not mean what it says: ${message.split(":\n")[0]}.`,
  );
  const add = (key: string, name: FlagName, value: Entry): void => {
    const label = `${key} in ${path}`;
    if (value === null) {
      blank.push({ name, text: "", label });
      return;
    }
    const text = textOf(value);
    const earlier = given.find((one) => one.name === name && one.text !== text);
    if (earlier !== undefined)
      warnings.push(`${earlier.label} is ignored, since ${key} is "${text}". Remove one of them.`);
    const { source = text } = written.safeParse(document.getIn(key.split("."), true)).data ?? {};
    if (typeof value === "number" && source !== text && typeof FLAGS[name].schema.safeParse(source).data === "string")
      warnings.push(`${label} is read as the number ${text}. If "${source}" is meant, put it in quotes.`);
    given.push({ name, text, label });
  };
  for (const [key, value] of Object.entries(content.data)) {
    const keys = SECTIONS.get(key);
    if (isFlagName(key) && !isSection(value)) add(key, key, value);
    else if (isFlagName(key)) problems.push(`${key} in ${path} has to be a value, not a mapping.`);
    else if (keys === undefined) problems.push(unknownKey(path, key, FLAG_NAMES));
    else if (value !== null && !isSection(value))
      problems.push(`${key} in ${path} has to be a mapping, with ${[...keys.keys()].join(", ")}.`);
    else {
      for (const [inner, innerValue] of Object.entries(value ?? {})) {
        const name = keys.get(inner);
        if (name === undefined) problems.push(unknownKey(path, `${key}.${inner}`, [...keys.keys()]));
        else add(`${key}.${inner}`, name, innerValue);
      }
    }
  }
  if (Object.keys(content.data).length === 0) warnings.push(`${path} has no settings.`);
  return { given, problems, ...(warnings.length === 0 ? {} : { warnings }), ...(blank.length === 0 ? {} : { blank }) };
}

function read(path: string): string {
  try {
    return readFileSync(path, "utf8");
  } catch (error) {
    throw new ConfigError([`--config-file ${path} can't be read: ${errorText(error)}.`]);
  }
}

function parse(path: string, text: string): { readonly data: unknown; readonly document: Yaml.Document } {
  // Loading it takes a tenth of a member's start, and few members have such a file.
  const { parseDocument }: typeof Yaml = createRequire(import.meta.url)("yaml");
  // This parser also rejects duplicate keys, and aliases that would expand too far.
  const document = parseDocument(text, { prettyErrors: true });
  const [error] = document.errors;
  if (error !== undefined) throw new ConfigError([`${path} is not YAML: ${error.message.trimEnd()}`]);
  try {
    return { data: document.toJS({ maxAliasCount: 100 }) ?? {}, document };
  } catch (fault) {
    // Aliases are only resolved here.
    throw new ConfigError([`${path} is not YAML: ${errorText(fault)}. A value that begins with * needs quotes.`]);
  }
}

function isSection(value: Entry | z.infer<typeof section>): value is z.infer<typeof section> {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}

function textOf(value: Exclude<Entry, null>): string {
  return typeof value === "object" ? value.join(",") : String(value);
}

function unknownKey(path: string, key: string, known: readonly string[]): string {
  const advice = ETCD_ONLY.get(key.replace(/^peer-transport-security\./, "peer-"));
  if (advice !== undefined) return `${key} in ${path} is a flag of etcd without a counterpart here: ${advice}.`;
  return `${path} has a key ${key}, which is not a flag.${didYouMean(key.split(".").at(-1) ?? key, known)}`;
}
