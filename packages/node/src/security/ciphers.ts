/**
 * Checks Node's `--tls-cipher-list`. Node takes each name that begins with TLS_ for one of TLS 1.3, and skips unknown ones. So etcd's
 * names, which are those of IANA, leave no cipher for TLS 1.3, and every handshake fails.
 */

import { DEFAULT_CIPHERS, getCiphers } from "node:tls";

/** Only the names for TLS 1.2 and earlier have this form. */
const IANA_NAME = /^TLS_\w+_WITH_\w+$/;

/** Why the list does not mean what its author thinks; null if there is no sign of that. */
export function cipherListFault(list: string = DEFAULT_CIPHERS): string | null {
  const names = list.split(/[:,\s]+/).filter((name) => IANA_NAME.test(name));
  const hasCommas = list.split(":").some((part) => part.startsWith("TLS_") && part.includes(","));
  if (names.length === 0 && !hasCommas) return null;
  const advice = names.map((name) => `${name} is ${openSslName(name) ?? "not available"}`);
  return (
    "Node's --tls-cipher-list needs OpenSSL's names, separated by colons, or handshakes may fail. " +
    `It does not take the form of etcd's --cipher-suites${advice.length === 0 ? "" : `: ${advice.join(", ")}`}.`
  );
}

/** Null if Node has no such cipher. */
function openSslName(iana: string): string | null {
  const name = iana
    .replace(/^TLS_(RSA_WITH_)?/, "")
    .replace(/_WITH|_CBC|(?<=POLY1305)_SHA256/g, "")
    .replace("AES_", "AES")
    .replaceAll("_", "-");
  return getCiphers().includes(name.toLowerCase()) ? name : null;
}
