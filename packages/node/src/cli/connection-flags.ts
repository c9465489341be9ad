/** The flags with which a command finds the cluster. They are etcdctl's. */

import { Option } from "commander";
import type { Command } from "commander";
import * as z from "zod";
import { didYouMean } from "@quorate/core/words";
import { readDuration } from "../config/values.ts";
import type { Connection } from "./client.ts";
import { EXIT, listed, UserError } from "../exit.ts";

const options = z.object({
  endpoints: z.string(),
  cacert: z.string().optional(),
  cert: z.string().optional(),
  key: z.string().optional(),
  insecureSkipTlsVerify: z.boolean().optional(),
  dialTimeout: z.string(),
  commandTimeout: z.string(),
});

export function addConnectionFlags(command: Command): Command {
  const add = (option: Option): void => {
    command.addOption(option.helpGroup("Connection:"));
  };
  add(
    new Option("--endpoints <list>", "client addresses of members, separated by commas")
      .env("QUORATE_ENDPOINTS")
      .default("127.0.0.1:2379"),
  );
  add(new Option("--cacert <file>", "CA of the members' certificates").env("QUORATE_CACERT"));
  add(new Option("--cert <file>", "the client's certificate").env("QUORATE_CERT"));
  add(new Option("--key <file>", "its key").env("QUORATE_KEY"));
  add(new Option("--insecure-skip-tls-verify", "accept any certificate"));
  add(new Option("--dial-timeout <time>", "timeout for a connection").default("2s", "2s"));
  add(new Option("--command-timeout <time>", "timeout for an answer").default("5s", "5s"));
  return command.allowUnknownOption().allowExcessArguments();
}

/** @throws UserError with all errors in these flags */
export function connectionOf(command: Command): Connection {
  const read = options.parse(valuesOf(command));
  const problems = [...unknownWords(command), ...swallowedFlags(command)];
  const endpoints = read.endpoints
    .split(",")
    .map((endpoint) => endpoint.trim().replace(/\/$/, ""))
    .map((endpoint) => endpoint.replace(/^https?:\/\//i, (scheme) => scheme.toLowerCase()))
    .filter((endpoint) => endpoint !== "");
  const wrong = endpoints.find((endpoint) => !isEndpoint(endpoint));
  if (wrong !== undefined || endpoints.length === 0) {
    problems.push(
      `--endpoints is "${read.endpoints}": it has to be host:port, separated by commas, such as 127.0.0.1:2379.`,
    );
  }
  if ((read.cert === undefined) !== (read.key === undefined)) {
    problems.push("--cert and --key belong together: give both, or none.");
  }
  const dialMs = durationOf("--dial-timeout", read.dialTimeout, problems);
  const commandMs = durationOf("--command-timeout", read.commandTimeout, problems);
  if (problems.length > 0) throw new UserError(EXIT.usage, listed(problems));
  return {
    endpoints,
    caFile: read.cacert ?? null,
    certFile: read.cert ?? null,
    keyFile: read.key ?? null,
    skipVerification: read.insecureSkipTlsVerify ?? false,
    dialMs,
    commandMs,
  };
}

/** An empty variable counts as unset, as it does for a member. */
function valuesOf(command: Command): Record<string, unknown> {
  const values: Record<string, unknown> = { ...command.opts() };
  for (const option of command.options) {
    const name = option.attributeName();
    if (values[name] === "" && command.getOptionValueSource(name) === "env") values[name] = option.defaultValue;
  }
  return values;
}

function isEndpoint(text: string): boolean {
  const [, port] = /^(?:https?:\/\/)?(?:\[[\da-f:.]+\]|[^/:\s]+):(\d{1,5})$/i.exec(text) ?? [];
  return port !== undefined && Number(port) <= 65_535;
}

function durationOf(flag: string, text: string, problems: string[]): number {
  const ms = readDuration(text);
  if (ms !== null && ms > 0) return ms;
  problems.push(`${flag} is "${text}". It must be a time such as 500ms, 5s or 1m.`);
  return 0;
}

/** After a shell's variable that is not set, a flag takes the next flag as its value. */
function swallowedFlags(command: Command): readonly string[] {
  return command.options.flatMap((option) => {
    const value: unknown = command.getOptionValue(option.attributeName());
    const isFlag = typeof value === "string" && command.options.some(({ long }) => long === value.split("=")[0]);
    return isFlag ? [`${option.long} needs a value, but the flag ${value} follows it.`] : [];
  });
}

/** Unknown flags, or else surplus words. */
function unknownWords({ args, options: known, registeredArguments }: Command): readonly string[] {
  const names = known.map(({ long }) => long?.slice(2) ?? "");
  const flags = args.filter((word) => /^-./.test(word)).map((word) => word.replace(/=.*$/s, ""));
  if (flags.length > 0)
    return flags.map((flag) => `There is no flag ${flag}.${didYouMean(flag.replace(/^-+/, ""), names, "--")}`);
  return args.slice(registeredArguments.length).map((word) => `"${word}" belongs to no flag.`);
}
