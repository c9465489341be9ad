/** A certificate is usable only until it, or a CA above it, expires. */

import type { X509Certificate } from "node:crypto";
import { certificatesIn, hasSigned, isRoot } from "./bundle.ts";

export type Expiry = {
  readonly certificate: X509Certificate;
  /** The certificate itself, another one in its file, a trusted CA above it, or the last trusted CA that can vouch for others. */
  readonly role: "own" | "chain" | "trusted" | "lastTrusted";
  readonly end: Date;
};

/** From then on new connections fail, and so may the next start. */
export function firstToExpire({ cert, ca }: { readonly cert: string; readonly ca: string | null }): Expiry {
  const trusted = certificatesIn(ca ?? "");
  const ofOthers = trusted.length === 0 ? [] : [lastToExpire(trusted, "lastTrusted")];
  return [...pathOf(certificatesIn(cert), trusted), ...ofOthers].reduce((first, other) =>
    other.end < first.end ? other : first,
  );
}

/** The first certificate of a file, and the CAs that it needs. */
export function pathOf(
  [own, ...chain]: readonly X509Certificate[],
  trusted: readonly X509Certificate[],
): readonly Expiry[] {
  return own === undefined ? [] : [expiryOf(own, "own"), ...above(own, trusted, chain)];
}

/** As in OpenSSL, the rest of the chain does not count once a trusted root is reached. Up to there it does, since others may trust only the root. */
function above(
  certificate: X509Certificate,
  trusted: readonly X509Certificate[],
  chain: readonly X509Certificate[],
): readonly Expiry[] {
  const found = trustedAbove(certificate, trusted);
  const issuers = chain.filter((ca) => hasSigned(ca, certificate));
  const [first] = found;
  if (issuers.length === 0 || (first !== undefined && isRoot(first.certificate))) return found;
  const issuer = lastToExpire(issuers, "chain");
  const rest = chain.filter((ca) => !issuers.includes(ca));
  return [issuer, ...found, ...above(issuer.certificate, trusted, rest)];
}

function trustedAbove(certificate: X509Certificate, trusted: readonly X509Certificate[]): readonly Expiry[] {
  const issuers = trusted.filter((ca) => hasSigned(ca, certificate));
  if (issuers.length === 0) return [];
  const issuer = lastToExpire(issuers, "trusted");
  const others = trusted.filter((ca) => !issuers.includes(ca));
  return [issuer, ...trustedAbove(issuer.certificate, others)];
}

/** If a CA is there both before and after its renewal, the later one counts, once it has begun. */
function lastToExpire(cas: readonly X509Certificate[], role: Expiry["role"]): Expiry {
  const begun = cas.filter(({ validFromDate }) => validFromDate <= new Date());
  return (begun.length > 0 ? begun : cas)
    .map((ca) => expiryOf(ca, role))
    .reduce((last, other) => (other.end > last.end ? other : last));
}

function expiryOf(certificate: X509Certificate, role: Expiry["role"]): Expiry {
  return { certificate, role, end: new Date(certificate.validTo) };
}
