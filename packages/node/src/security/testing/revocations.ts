import { createPrivateKey, subtle } from "node:crypto";
// The version that selfsigned uses: npm installs two of them in a way that breaks both.
import { X509Certificate, X509CrlGenerator } from "@peculiar/x509";
import type { Pair } from "../fixture.ts";

const ALGORITHM = { name: "ECDSA", namedCurve: "P-256", hash: "SHA-256" };

/** A CA's list of these revoked certificates, in PEM. */
export async function revocationsOf(ca: Pair, revoked: readonly Pair[]): Promise<string> {
  const key = createPrivateKey(ca.key).export({ type: "pkcs8", format: "der" });
  const list = await X509CrlGenerator.create({
    issuer: new X509Certificate(ca.cert).subjectName,
    entries: revoked.map(({ cert }) => ({ serialNumber: serialNumberOf(cert) })),
    signingAlgorithm: ALGORITHM,
    signingKey: await subtle.importKey("pkcs8", key, ALGORITHM, false, ["sign"]),
  });
  // The library's own label is not the one that OpenSSL reads.
  return list.toString("pem").replaceAll(/(BEGIN|END) CRL/g, "$1 X509 CRL");
}

/** The library drops the zero byte that keeps some numbers positive, and does not add it again for a list. */
function serialNumberOf(cert: string): string {
  return new X509Certificate(cert).serialNumber.replace(/^[89a-f]/, "00$&");
}
