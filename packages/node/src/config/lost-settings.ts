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
  return settings
    .filter(({ text }) => text.trim() === "")
    .flatMap(({ name, label }) => {
      if (name === "data-dir") return [`${label} is empty, so the data are in ${options.dataDir}.`];
      if (name === "initial-cluster" && options.initialClusterState === "new")
        return [`${label} is empty, so a new member is a cluster of its own.`];
      // Only one of the two allowed names may be given.
      if (
        name.startsWith("peer-cert-allowed") &&
        (options.peerTls?.allowedCommonName ?? options.peerTls?.allowedHostname ?? null) !== null
      )
        return [];
      const side = CHECKS[name];
      // etcd's sample file has such keys, also for those who use no TLS.
      const isMeant = side !== undefined && (label === `--${name}` || options[side] !== null);
      return isMeant ? [`${label} is empty, so this check of certificates is off.`] : [];
    });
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
