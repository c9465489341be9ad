/** Warnings of settings that are valid, but have no effect. */

import { isFlagName } from "./flags.ts";
import type { FlagName } from "./flags.ts";
import type { Given } from "./given.ts";
import type { NodeOptions } from "./options.ts";

/** Without these a member still runs, and lets more others connect. */
const CHECKS: Partial<Readonly<Record<FlagName, "clientTls" | "peerTls">>> = {
  "trusted-ca-file": "clientTls",
  "peer-trusted-ca-file": "peerTls",
  "peer-cert-allowed-cn": "peerTls",
  "peer-cert-allowed-hostname": "peerTls",
};

/** A variable of a shell or a template that is not set leaves a flag or a key empty. */
export function emptySettings(settings: readonly Given[], options: NodeOptions): readonly string[] {
  return settings.flatMap((setting) => {
    const result = setting.text.trim() === "" ? resultOfEmpty(setting, options) : null;
    return result === null ? [] : [`${setting.label} is empty, so ${result}.`];
  });
}

/** Null if that is probably meant. */
function resultOfEmpty({ name, label }: Given, options: NodeOptions): string | null {
  if (name === "data-dir") return `the data are in ${options.dataDir}`;
  if (name === "initial-cluster")
    return options.initialClusterState === "new" ? "a new member is a cluster of its own" : null;
  const side = CHECKS[name];
  if (side === undefined) return null;
  const tls = options[side];
  // etcd's sample file has such keys, also for those who use no TLS.
  if (tls === null && label !== `--${name}`) return null;
  // Only one of the two allowed names may be given.
  const hasOtherName =
    name.startsWith("peer-cert-allowed") && typeof (tls?.allowedCommonName ?? tls?.allowedHostname) === "string";
  return hasOtherName ? null : "this check of certificates is off";
}

/** Without quotes, such a flag takes the next flag as its value. */
export function lostFlags(flags: ReadonlyMap<FlagName, string>): readonly string[] {
  return [...flags].flatMap(([name, text]) => {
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
