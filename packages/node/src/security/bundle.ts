/**
 * Files with several certificates or revocation lists. OpenSSL stops without an error at the first damaged certificate, and Node reads
 * only the first list, so they are split here.
 */

import { X509Certificate } from "node:crypto";

/** The labels that OpenSSL reads as certificates. */
const LABEL = "(?:TRUSTED |X509 )?CERTIFICATE-----";
/** A first line may follow the last line of another block without a line break. After other text it is a comment. */
const BEGIN = String.raw`(?<=^[ \t\uFEFF]*|-----END [A-Z0-9 ]+-----)-----BEGIN `;
/** The rest of a first line that is cut off. */
const CUT_OFF = "[A-Z0-9 ]*-{0,4}$";
/** A certificate, with its rest as the group if it is whole; or a first line that is cut off. */
const BLOCK = new RegExp(`${BEGIN}(?:${LABEL}([^-]+-----END ${LABEL})?|${CUT_OFF})`, "gm");
const LIST_BEGIN = new RegExp(`${BEGIN}(?:X509 CRL-----|${CUT_OFF})`, "gm");

/** The text of each certificate, or null for an incomplete one. Comments and other kinds of blocks are left out. */
export function blocksOf(pem: string): readonly (string | null)[] {
  return [...pem.matchAll(BLOCK)].map(([block, rest]) => (rest === undefined ? null : block));
}

/** The whole certificates of a text that was checked before. */
export function certificatesIn(pem: string): readonly X509Certificate[] {
  return blocksOf(pem).flatMap((block) => (block === null ? [] : [new X509Certificate(block)]));
}

export function isRoot({ subject, issuer }: X509Certificate): boolean {
  return subject === issuer;
}

/** The `ca` option of TLS. */
export function trustedOf(pem: string): string[] {
  return blocksOf(pem).filter((block) => block !== null);
}

/** The `crl` option of TLS: a text for each list. TLS refuses a text if its list is damaged or missing. */
export function revocationListsOf(pem: string): string[] {
  const [, ...starts] = Array.from(pem.matchAll(LIST_BEGIN), ({ index }) => index);
  return [0, ...starts].map((start, at) => pem.slice(start, starts[at]));
}

export function hasSigned(ca: X509Certificate, certificate: X509Certificate): boolean {
  return certificate.checkIssued(ca) && certificate.verify(ca.publicKey);
}

/** A certificate without a subject has only alternative names. */
export function subjectOf({ subject, subjectAltName }: X509Certificate): string {
  return inLine(subject) ?? subjectAltName ?? NO_NAME;
}

export function issuerOf({ issuer }: X509Certificate): string {
  return inLine(issuer) ?? NO_NAME;
}

const NO_NAME = "(no name)";

/** Undefined for an empty name, which Node gives as "" or, despite its type, as undefined. */
function inLine(name: string | undefined): string | undefined {
  return name === "" ? undefined : name?.replaceAll("\n", ", ");
}
