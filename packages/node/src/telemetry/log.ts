/** A member's log: one JSON object for each line, or readable lines on a terminal. */

import pino from "pino";
import type { LogLevel } from "../config/options.ts";
import { sourceStackOf } from "../source-stack.ts";
import { openOutput } from "./log-output.ts";

type Write = (details: object, message: string) => void;

export type NodeLog = {
  readonly debug: Write;
  readonly info: Write;
  readonly warn: Write;
  readonly error: Write;
  readonly fatal: Write;
};

export type LogOptions = {
  readonly level: LogLevel;
  /** `stderr`, `stdout`, or paths of files, to which lines are appended. */
  readonly outputs: readonly string[];
  /** Part of every line. */
  readonly member: string;
};

/** Clients' data and credentials are never logged, whatever the details of a line contain. */
const SECRETS: ReadonlySet<string> = new Set([
  "key",
  "keys",
  "value",
  "values",
  "kv",
  "kvs",
  "prevKv",
  "rangeEnd",
  "command",
  "commands",
  "privateKey",
  "pem",
  "password",
  "authorization",
]);

/** @throws Error if a file can't be opened */
export function createLogger({ level, outputs, member }: LogOptions): NodeLog {
  const streams = outputs.map((output) => ({ level, stream: openOutput(output) }));
  const logger = pino(
    {
      level,
      base: { member },
      timestamp: pino.stdTimeFunctions.isoTime,
      formatters: { level: (label) => ({ level: label }), log: censored },
    },
    pino.multistream(streams, { dedupe: false }),
  );
  const write =
    (of: LogLevel): Write =>
    (details, message) => {
      logger[of](details, message);
    };
  return {
    debug: write("debug"),
    info: write("info"),
    warn: write("warn"),
    error: write("error"),
    fatal: write("fatal"),
  };
}

/** pino's own redaction needs paths of a fixed depth, but secrets may be at any. */
function censored(details: object): Record<string, unknown> {
  return Object.fromEntries(
    Object.entries(details).map(([name, value]) => [name, SECRETS.has(name) ? "[hidden]" : censoredValue(value)]),
  );
}

function censoredValue(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(censoredValue);
  if (value instanceof Error) return { name: value.name, message: value.message, stack: sourceStackOf(value) };
  if (ArrayBuffer.isView(value)) return `[${value.byteLength} bytes]`;
  return typeof value === "object" && value !== null ? censored(value) : value;
}
