/** Files with several certificates. OpenSSL stops at the first damaged one without an error, so they are split here. */

import { X509Certificate } from "node:crypto";

/** The labels that OpenSSL reads as certificates. */
const LABEL = "(?:TRUSTED |X509 )?CERTIFICATE-----";
/** A first line may follow the last line of another block without a line break. After other text it is a comment. */
const BEGIN = String.raw`(?<=^[ \t\uFEFF]*|-----END [A-Z0-9 ]+-----)-----BEGIN `;
/** A certificate, with its rest as the group if it is whole; or a first line that is cut off. */
const BLOCK = new RegExp(`${BEGIN}(?:${LABEL}([^-]+-----END ${LABEL})?|[A-Z0-9 ]*-{0,4}$)`, "gm");

/** The text of each certificate, or null for an incomplete one. Comments and other kinds of blocks are left out. */
export function blocksOf(pem: string): readonly (string | null)[] {
  return [...pem.matchAll(BLOCK)].map(([block, rest]) => (rest === undefined ? null : block));
}

/** The whole certificates of a text that was checked before. */
export function certificatesIn(pem: string): readonly X509Certificate[] {
  return blocksOf(pem).flatMap((block) => (block === null ? [] : [new X509Certificate(block)]));
}

/** The last result of `trustedOf`, which each attempt to connect needs. A system's bundle takes long to parse. */
let last: { readonly pem: string; readonly trusted: readonly string[] } | null = null;

/** The `ca` option of TLS. As in etcd, an intermediate CA is trusted without its root. */
export function trustedOf(pem: string): string[] {
  if (last?.pem !== pem) {
    const all = blocksOf(pem).flatMap((block) => (block === null ? [] : [{ block, ca: new X509Certificate(block) }]));
    const trusted = all.map(({ block, ca }) => {
      const lacksIssuer = ca.ca && !all.some((other) => ca.checkIssued(other.ca));
      // A block with this label has its own settings of trust.
      return lacksIssuer && !block.startsWith("-----BEGIN TRUSTED") ? asAnchor(ca) : block;
    });
    last = { pem, trusted };
  }
  return [...last.trusted];
}

/** The extended key usages serverAuth and clientAuth, each also in DER. */
const USAGES = [
  { id: "1.3.6.1.5.5.7.3.1", der: "06082b06010505070301" },
  { id: "1.3.6.1.5.5.7.3.2", der: "06082b06010505070302" },
] as const;

/**
 * Marks a CA as the end of a chain for the usages that it allows, as `openssl x509 -addtrust` does. Node's option
 * `allowPartialTrustChain` is missing before 22.9, and `tls.createServer` may ignore it.
 */
function asAnchor(ca: X509Certificate): string {
  // Node's name for the extended key usages. A CA without any allows all.
  const allowed: readonly string[] | undefined = ca.keyUsage;
  const usages = USAGES.filter(({ id }) => allowed?.includes(id) ?? true);
  if (usages.length === 0) return ca.toString();
  const trust = sequenceOf(sequenceOf(Buffer.from(usages.map(({ der }) => der).join(""), "hex")));
  const lines =
    Buffer.concat([ca.raw, trust])
      .toString("base64")
      .match(/.{1,64}/g) ?? [];
  return ["-----BEGIN TRUSTED CERTIFICATE-----", ...lines, "-----END TRUSTED CERTIFICATE-----"].join("\n");
}

/** A DER sequence of fewer than 128 bytes. */
function sequenceOf(content: Buffer): Buffer {
  return Buffer.concat([Buffer.of(0x30, content.length), content]);
}
