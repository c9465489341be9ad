/** Reads the arguments of `quorate serve`: its flags, and unknown words. */

import { Option } from "commander";
import type { Command } from "commander";
import { ETCD_ONLY } from "../config/etcd-flags.ts";
import { FLAG_NAMES, FLAGS, variableOf } from "../config/flags.ts";
import type { FlagGroup, FlagName } from "../config/flags.ts";
import { didYouMean } from "@quorate/core/words";

export type ServeWords = {
  readonly flags: ReadonlyMap<FlagName, string>;
  readonly configFile: string | null;
  readonly problems: readonly string[];
};

/** Adds these flags, or all, to `command`. `serveWords` reports unknown words. */
export function addServeFlags(command: Command, names: readonly FlagName[] = FLAG_NAMES): Command {
  for (const name of names) {
    const { takes, help, group, fallback } = FLAGS[name];
    const text = fallback === "" || fallback === "false" ? help : `${help} (default: ${fallback})`;
    command.addOption(new Option(`--${name}${takes === null ? "" : ` ${takes}`}`, text).helpGroup(`${group}:`));
  }
  return command
    .addOption(
      new Option("--config-file <file>", `flags from a file, YAML or JSON (${variableOf("config-file")})`).helpGroup(
        group("Member"),
      ),
    )
    .allowUnknownOption()
    .allowExcessArguments();
}

function group(name: FlagGroup): string {
  return `${name}:`;
}

/** The user's flags, without the first `argumentCount` words, which are arguments. A boolean flag without a value is true. */
export function serveWords(command: Command, argumentCount = 0): ServeWords {
  const flags = new Map<FlagName, string>();
  for (const name of FLAG_NAMES) {
    const value: unknown = command.getOptionValue(attributeOf(name));
    if (typeof value === "string") flags.set(name, value);
    else if (value === true) flags.set(name, "true");
  }
  const file: unknown = command.getOptionValue("configFile");
  return {
    flags,
    configFile: typeof file === "string" ? file : null,
    problems: strangers(command.args, argumentCount),
  };
}

/** Reads `words` as `quorate serve` would, without running it. Errors and help are printed as `program` prints them. */
export function readServeFlags(program: Command, words: readonly string[]): ServeWords {
  const command = addServeFlags(program.createCommand(`${program.name()} serve`).copyInheritedSettings(program));
  return serveWords(command.parse(words, { from: "user" }));
}

function attributeOf(name: FlagName): string {
  return new Option(`--${name}`).attributeName();
}

/** Unknown flags, or else surplus words. */
function strangers(words: readonly string[], argumentCount: number): readonly string[] {
  if (words.length <= argumentCount) return [];
  const flags = words.filter((word) => /^-./.test(word));
  if (flags.length > 0) return flags.map(strangeFlag);
  return words.slice(argumentCount).map((word) => `"${word}" belongs to no flag.`);
}

function strangeFlag(word: string): string {
  const name = word.replace(/^-+/, "").replace(/=.*$/s, "");
  const advice = ETCD_ONLY.get(name);
  if (advice !== undefined) return `--${name} is a flag of etcd without a counterpart here: ${advice}.`;
  if (FLAG_NAMES.some((known) => known === name)) return `--${name} is a flag of quorate serve, not of this command.`;
  return `There is no flag ${word.replace(/=.*$/s, "")}.${didYouMean(name, FLAG_NAMES, "--")}`;
}
