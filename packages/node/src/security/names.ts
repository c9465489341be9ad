/**
 * Checks names in certificates. A trusted CA's signature does not identify the owner. A member's certificate must be valid for the
 * member's host: each member that connects to it checks this. `--peer-cert-allowed-cn` and `--peer-cert-allowed-hostname` demand
 * one more name, as in etcd. A listener then checks only that name.
 */

import { X509Certificate } from "node:crypto";
import type { X509CheckOptions } from "node:crypto";
import { isIP } from "node:net";
import type { Socket } from "node:net";
import { TLSSocket } from "node:tls";
import { certificatesIn, hasSigned, isRoot, issuerOf, subjectOf } from "./bundle.ts";
import type { TlsIdentity } from "./tls.ts";

const LACKS_ROOT = "can't be checked, since the file of trusted CAs lacks the root above the signing CA";

const NOT_FOR_CLIENTS = "may not be used to connect, which needs the key usage clientAuth";
const NOT_FOR_SERVERS = "may not be used to listen, which needs the key usage serverAuth";

/** Only alternative names count, and a wildcard must be a whole label. */
const AS_IN_ETCD: X509CheckOptions = { subject: "never", partialWildcards: false };

/** It only says that a name is complete, and certificates don't have it. */
const FINAL_DOT = /(?<=.)\.$/;

/** The identifiers of extended key usages. */
const SERVER_AUTH = "1.3.6.1.5.5.7.3.1";
const CLIENT_AUTH = "1.3.6.1.5.5.7.3.2";

/** The OpenSSL codes with more specific reasons than an unknown CA. */
const TRUST_REASONS: ReadonlyMap<string, string> = new Map([
  ["CERT_REVOKED", "was revoked"],
  ["INVALID_PURPOSE", NOT_FOR_CLIENTS],
  ["UNABLE_TO_GET_ISSUER_CERT", LACKS_ROOT],
]);

const DATE_REASONS: ReadonlyMap<string, string> = new Map([
  ["CERT_HAS_EXPIRED", "has expired"],
  ["CERT_NOT_YET_VALID", "is not valid yet"],
]);

/**
 * Why the connecting side's certificate is not trusted; null if it is. The text does not contain the current time, since logs
 * recognize repeats by it.
 */
export function trustFault(socket: TLSSocket): string | null {
  return faultIn(socket, (certificate) => {
    if (socket.authorized) return null;
    // Declared as an error, but in fact OpenSSL's code.
    const code = String(socket.authorizationError);
    const reason =
      dateReason(certificate, code) ?? TRUST_REASONS.get(code) ?? `is not signed by a trusted CA (${code})`;
    return `the certificate of ${subjectOf(certificate)} ${reason}`;
  });
}

/** Checks the other side's certificate. Anybody can send one, so an error in reading it must only refuse that connection. */
function faultIn(socket: TLSSocket, check: (certificate: X509Certificate) => string | null): string | null {
  return orUnreadable(() => {
    const certificate = socket.getPeerX509Certificate();
    return certificate === undefined ? "a certificate is required, but there is none" : check(certificate);
  });
}

/** The result of a check of a certificate. Node throws on some names that OpenSSL accepts. */
export function orUnreadable(check: () => string | null): string | null {
  try {
    return check();
  } catch (error) {
    return `the certificate can't be read: ${String(error)}`;
  }
}

/** Null if the code is not about dates. It does not say which certificate of the chain is meant. */
function dateReason({ validFrom, validTo }: X509Certificate, code: string): string | null {
  const reason = DATE_REASONS.get(code);
  if (reason === undefined) return null;
  const now = new Date();
  const isOwn = code === "CERT_HAS_EXPIRED" ? now >= new Date(validTo) : now < new Date(validFrom);
  return isOwn
    ? `${reason}: it is valid from ${validFrom} to ${validTo}`
    : `has valid dates, but a CA above it ${reason}`;
}

/**
 * The fault in the name of the other side's certificate, since a certificate signed by the CA may belong to another machine;
 * null if there is none.
 */
export function nameFault(socket: Socket, tls: TlsIdentity | null): string | null {
  if (tls === null || !(socket instanceof TLSSocket) || (tls.allowedCommonName ?? tls.allowedHostname) === null)
    return null;
  return faultIn(socket, (certificate) => allowedNameFault(certificate, tls));
}

function allowedNameFault(certificate: X509Certificate, tls: TlsIdentity): string | null {
  if (tls.allowedCommonName !== null && certificate.toLegacyObject().subject.CN !== tls.allowedCommonName) {
    return `the certificate does not have the allowed common name: ${subjectOf(certificate)}`;
  }
  const host = tls.allowedHostname;
  if (host !== null && !isFor(certificate, host, AS_IN_ETCD)) {
    const remedy = `It needs ${isIP(host) === 0 ? "DNS" : "IP"}:${host} in its subjectAltName; a common name or a partial wildcard does not count`;
    return `the certificate is not valid for the allowed host name: ${namesOf(certificate)}. ${remedy}`;
  }
  return null;
}

/**
 * The reason why the connecting side is not the member at `urls`; null if there is none. Its certificate must be valid for one
 * of these hosts. If a certain name is required, `nameFault` checks that instead; without client certificates there is no
 * check.
 */
export function memberFault(socket: Socket, tls: TlsIdentity | null, urls: readonly string[]): string | null {
  if (tls === null || !tls.clientCertAuth || !(socket instanceof TLSSocket)) return null;
  if ((tls.allowedCommonName ?? tls.allowedHostname) !== null) return null;
  const hosts = urls.filter((url) => URL.canParse(url)).map(hostOf);
  return faultIn(socket, (certificate) => {
    if (hosts.some((host) => isFor(certificate, host))) return null;
    return `the certificate is for ${namesOf(certificate)}, but this member is at ${hosts.join(", ")}`;
  });
}

/** Why others can't connect to this member at its `urls`, which its certificate has to be valid for; null if they can. */
export function ownHostFault({ cert }: Pick<TlsIdentity, "cert">, urls: readonly string[]): string | null {
  const certificate = new X509Certificate(cert);
  const hosts = urls.filter((url) => URL.canParse(url) && new URL(url).protocol === "https:").map(hostOf);
  const others = hosts.filter((host) => !isFor(certificate, host));
  if (others.length === 0) return null;
  return `the certificate is for ${namesOf(certificate)}, but others connect to ${others.join(", ")}`;
}

/** Why a member with the same CAs and allowed names would refuse this member's certificate; null if it would not. */
export function ownTrustFault(tls: TlsIdentity): string | null {
  const [certificate, ...chain] = certificatesIn(tls.cert);
  if (certificate === undefined) return null;
  const trusted = certificatesIn(tls.ca ?? "");
  if (tls.ca === null || leadsToRoot(trusted, certificate, chain))
    return usageFault(certificate, tls) ?? allowedNameFault(certificate, tls);
  const issuer = issuerOf(certificate);
  const isSigned = [certificate, ...chain].some((one) => trusted.some((ca) => hasSigned(ca, one)));
  const reason = isSigned ? LACKS_ROOT : "is not signed by a CA that this member trusts";
  return `the certificate ${reason}: its issuer is ${issuer}`;
}

/** A member uses one certificate both to listen and to connect. */
function usageFault(certificate: X509Certificate, { clientCertAuth }: TlsIdentity): string | null {
  // These are the extended usages. A certificate without that extension has none listed, and may be used for anything.
  const usages = certificate.keyUsage as readonly string[] | undefined;
  if (usages === undefined) return null;
  const start = `the certificate of ${subjectOf(certificate)}`;
  if (!usages.includes(SERVER_AUTH)) return `${start} ${NOT_FOR_SERVERS}`;
  return clientCertAuth && !usages.includes(CLIENT_AUTH) ? `${start} ${NOT_FOR_CLIENTS}` : null;
}

/**
 * Whether signatures lead from `certificate` to a trusted root, through those of `chain` in any order. As in OpenSSL, only
 * trusted CAs count above a trusted one.
 */
function leadsToRoot(
  trusted: readonly X509Certificate[],
  certificate: X509Certificate,
  chain: readonly X509Certificate[],
): boolean {
  if (isRoot(certificate) && trusted.some((ca) => ca.raw.equals(certificate.raw))) return true;
  const isIssuer = (ca: X509Certificate): boolean => hasSigned(ca, certificate);
  if (trusted.some(isIssuer)) {
    const above = trusted.filter((ca) => !isIssuer(ca));
    return trusted.some((ca) => isIssuer(ca) && (isRoot(ca) || leadsToRoot(above, ca, [])));
  }
  const rest = chain.filter((ca) => !isIssuer(ca));
  return chain.some((ca) => isIssuer(ca) && leadsToRoot(trusted, ca, rest));
}

/** By default, names count as they do when TLS connects to `host`. */
function isFor(certificate: X509Certificate, host: string, rules: X509CheckOptions = {}): boolean {
  if (!canBeCertified(host)) return false;
  return (
    (isIP(host) === 0 ? certificate.checkHost(host.replace(FINAL_DOT, ""), rules) : certificate.checkIP(host)) !==
    undefined
  );
}

/** OpenSSL fails on an IPv6 address with a zone and on a null character, and takes a leading dot for all names below a domain. */
export function canBeCertified(host: string): boolean {
  return !host.startsWith(".") && !host.includes("\0") && !(host.includes("%") && isIP(host) !== 0);
}

/** An IPv6 address has brackets only within a URL. */
export function hostOf(url: string): string {
  return new URL(url).hostname.replace(/^\[(.*)\]$/, "$1");
}

function namesOf(certificate: X509Certificate): string {
  return certificate.subjectAltName ?? subjectOf(certificate);
}
