/** A certificate is usable only until it, or a CA above it, expires. */

import type { X509Certificate } from "node:crypto";
import { certificatesIn, hasSigned } from "./bundle.ts";
import type { TlsIdentity } from "./tls.ts";

export type Expiry = {
  readonly certificate: X509Certificate;
  /** The certificate itself, another one in its file, or a trusted CA. */
  readonly role: "own" | "chain" | "trusted";
  readonly end: Date;
};

export function firstToExpire({ cert, ca }: Pick<TlsIdentity, "cert" | "ca">): Expiry {
  const trusted = certificatesIn(ca ?? "");
  const inFile = certificatesIn(cert);
  return inFile
    .slice(0, 1)
    .flatMap((own) => [expiryOf(own, "own"), ...above(own, trusted, inFile.slice(1))])
    .reduce((first, other) => (other.end < first.end ? other : first));
}

/** As in OpenSSL, the rest of the chain does not count once a trusted CA is reached. */
function above(
  certificate: X509Certificate,
  trusted: readonly X509Certificate[],
  chain: readonly X509Certificate[],
): readonly Expiry[] {
  const found = trustedAbove(certificate, trusted);
  const issuer = chain.find((ca) => hasSigned(ca, certificate));
  if (found.length > 0 || issuer === undefined) return found;
  const rest = chain.filter((ca) => ca !== issuer);
  return [expiryOf(issuer, "chain"), ...above(issuer, trusted, rest)];
}

/** If a CA is there both before and after its renewal, the later one counts. */
function trustedAbove(certificate: X509Certificate, trusted: readonly X509Certificate[]): readonly Expiry[] {
  const issuers = trusted.filter((ca) => hasSigned(ca, certificate));
  if (issuers.length === 0) return [];
  const issuer = issuers
    .map((ca) => expiryOf(ca, "trusted"))
    .reduce((last, other) => (other.end > last.end ? other : last));
  const others = trusted.filter((ca) => !issuers.includes(ca));
  return [issuer, ...trustedAbove(issuer.certificate, others)];
}

function expiryOf(certificate: X509Certificate, role: Expiry["role"]): Expiry {
  return { certificate, role, end: new Date(certificate.validTo) };
}
