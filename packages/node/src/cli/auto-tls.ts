/** The certificate of `--auto-tls`: self-signed, and stored in the data directory until it expires. */

import { createPrivateKey, X509Certificate } from "node:crypto";
import { existsSync, readFileSync, renameSync } from "node:fs";
import { isIP } from "node:net";
import { basename, dirname } from "node:path";
import type { NodeOptions } from "../config/options.ts";
import { addressOf } from "../config/urls.ts";
import { orUnreadable, ownHostFault } from "../security/names.ts";
import type { TlsFiles } from "../security/tls.ts";
import { writeWholeText } from "../server/whole-file.ts";
import { systemError } from "../storage/error.ts";

const DAYS = 365;

/** Creates the certificate unless there is a valid one. Resolves with whether it did. */
export async function makeCertificate({
  clientTls,
  listenClientUrls,
  advertiseClientUrls,
  name,
}: Pick<NodeOptions, "clientTls" | "listenClientUrls" | "advertiseClientUrls" | "name">): Promise<boolean> {
  if (clientTls === null || isCurrent(clientTls)) return false;
  // Loading it takes a tenth of a member's start, and few members need it.
  const { generate } = await import("selfsigned");
  // A name in a certificate has no dot at its end.
  const hosts = new Set(
    [...listenClientUrls, ...advertiseClientUrls].map((url) => addressOf(url).host.replace(/\.$/, "")),
  );
  const altNames = [...hosts, "localhost", "127.0.0.1"].map((host) =>
    isIP(host) === 0 ? { type: 2 as const, value: host } : { type: 7 as const, ip: host },
  );
  const notAfterDate = new Date(Date.now() + DAYS * 86_400_000);
  const { cert, private: key } = await generate([{ name: "commonName", value: name }], {
    keyType: "ec",
    algorithm: "sha256",
    notAfterDate,
    extensions: [{ name: "subjectAltName", altNames }],
  });
  moveAside(clientTls);
  writeWholeText(clientTls.certFile, cert, 0o644);
  writeWholeText(clientTls.keyFile, key, 0o600);
  return true;
}

/** An operator may have put these files there, and have no other copy of the key. */
function moveAside({ certFile, keyFile }: TlsFiles): void {
  const files = [certFile, keyFile];
  let number = 1;
  const aside = (file: string): string => `${file}.replaced-${number}`;
  while (files.map(aside).some(existsSync)) number += 1;
  for (const file of files.filter(existsSync)) {
    try {
      renameSync(file, aside(file));
    } catch (error) {
      throw systemError(dirname(file), `renaming ${basename(file)}`, error);
    }
  }
}

/**
 * A warning if the certificate was made for other hosts than the advertised ones, otherwise null. It is not replaced: clients may
 * trust only this one, and an operator may have put it there.
 */
export function otherHostWarning({
  clientTls,
  advertiseClientUrls,
}: Pick<NodeOptions, "clientTls" | "advertiseClientUrls">): string | null {
  if (clientTls === null) return null;
  const { certFile } = clientTls;
  const fault = orUnreadable(() => ownHostFault({ cert: readFileSync(certFile, "utf8") }, advertiseClientUrls));
  if (fault === null) return null;
  return (
    `--auto-tls keeps its certificate, since clients may trust only that one. It does not fit (${fault}), so clients refuse it there. For a new ` +
    `one, delete ${certFile} and start again; then give the new file to the clients that trust the old one.`
  );
}

/**
 * Whether there is a certificate that has not expired, with its key: a start that was killed here may have replaced only one of them.
 * The start reports files that can't be read.
 */
function isCurrent({ certFile, keyFile }: TlsFiles): boolean {
  if (!existsSync(certFile) || !existsSync(keyFile)) return false;
  try {
    const certificate = new X509Certificate(readFileSync(certFile));
    return (
      new Date(certificate.validTo) > new Date() && certificate.checkPrivateKey(createPrivateKey(readFileSync(keyFile)))
    );
  } catch {
    return true;
  }
}
