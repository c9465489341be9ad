/** Warnings of settings that are valid, but have no effect. */

import { isFlagName } from "./flags.ts";
import type { FlagName } from "./flags.ts";

/** Without these a member still runs, and lets more others connect. */
const CHECKS: ReadonlySet<FlagName> = new Set([
  "trusted-ca-file",
  "peer-trusted-ca-file",
  "peer-cert-allowed-cn",
  "peer-cert-allowed-hostname",
]);

/** If a shell's variable is not set, a flag is empty, or without quotes takes the next flag as its value. */
export function lostFlags(flags: ReadonlyMap<FlagName, string>): readonly string[] {
  return [...flags].flatMap(([name, text]) => {
    if (CHECKS.has(name) && text.trim() === "") return [`--${name} is empty, so this check of certificates is off.`];
    const [, next = ""] = /^--([^=]+)/.exec(text) ?? [];
    if (!isFlagName(next) && next !== "config-file") return [];
    return [`--${name} has taken "${text}" as its value, so that flag has no effect. Give --${name} a value.`];
  });
}

/** The gateway compares origins as texts. */
export function lostOrigins(origins: readonly string[], label: string): readonly string[] {
  return origins
    .filter((origin) => origin !== "*" && !isOrigin(origin))
    .map(
      (origin) =>
        `${label} has ${origin}, which matches no web page. Write it like https://example.org or http://localhost:3000: ` +
        "in lower case, and without a wildcard, a default port, a path or a final slash.",
    );
}

/** Whether a browser may send this. It sends "null" for a page without an address, such as a file. */
function isOrigin(text: string): boolean {
  if (!URL.canParse(text)) return text === "null";
  const { protocol, host } = new URL(text);
  return text === `${protocol}//${host}` && !host.includes("*");
}
