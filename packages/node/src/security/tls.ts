/**
 * Reads and checks certificates and keys before they are used. As with etcd's flags, a trusted CA means that certificates of
 * the other side are verified with it, in both directions.
 */

import { constants, createPrivateKey, X509Certificate } from "node:crypto";
import type { KeyObject } from "node:crypto";
import { readFile, stat } from "node:fs/promises";
import { createSecureContext, DEFAULT_MIN_VERSION } from "node:tls";
import type { ConnectionOptions, TlsOptions as NodeTlsOptions } from "node:tls";
import { errorText } from "@quorate/core/words";
import { blocksOf, revocationListsOf, subjectOf, trustedOf } from "./bundle.ts";
import { cipherListFault } from "./ciphers.ts";
import { pathOf } from "./expiry.ts";
import { readPipe } from "./pipe.ts";

export type TlsFiles = {
  readonly certFile: string;
  readonly keyFile: string;
  /** The CA that must have signed the other side's certificates. Null for the CAs that the system trusts. */
  readonly trustedCaFile: string | null;
  /** Whether clients must present a certificate. A trusted CA also implies this. */
  readonly clientCertAuth: boolean;
  /** The required common name in a client's certificate. */
  readonly allowedCommonName: string | null;
  /** The host name for which it must be valid. */
  readonly allowedHostname: string | null;
  /** The file with revoked certificates. */
  readonly crlFile?: string | null;
};

/** This side's certificate, and the trusted ones. Texts are in PEM. */
export type TlsIdentity = {
  readonly cert: string;
  readonly key: string;
  readonly ca: string | null;
  readonly crl: string | null;
  readonly clientCertAuth: boolean;
  readonly allowedCommonName: string | null;
  readonly allowedHostname: string | null;
  /** Certificates are self-signed, as with --auto-tls: connections are encrypted, but the other side is not authenticated. */
  readonly isSelfSigned: boolean;
};

/** A certificate or a key can't be used. The message names the file and a remedy. */
export class TlsError extends Error {
  constructor(message: string) {
    super(message);
    this.name = "TlsError";
  }
}

/** The contents of the files. */
export type TlsTexts = Pick<TlsIdentity, "cert" | "key" | "ca" | "crl"> & {
  /** The mode of the key's file. */
  readonly keyMode: number;
};

/**
 * Reads the files, and checks that they fit together and are valid at `now`.
 *
 * @param signal ends the wait for the writer of a pipe
 * @throws TlsError (by rejection) if not; or the reason of `signal`
 */
export async function loadTls(
  files: TlsFiles,
  now: Date,
  warn: (message: string) => void,
  signal?: AbortSignal,
): Promise<TlsIdentity> {
  const readStream: ReadStream = async (file, part, isPipe) => {
    if (!isPipe) return await readFile(file, "utf8");
    warn(
      `The ${PART_NAMES[part]} ${file} is a pipe: the start waits for its writer, and it is not read again for a renewal.`,
    );
    return await readPipe(file, signal);
  };
  const texts = await readTls(files, readStream).catch((error: unknown) => {
    signal?.throwIfAborted();
    throw error;
  });
  return identityOf(files, texts, now, warn);
}

type Part = "cert" | "key" | "ca" | "crl";

const PART_NAMES: Readonly<Record<Part, string>> = {
  cert: "certificate",
  key: "key",
  ca: "trusted CA",
  crl: "list of revoked certificates",
};

/** Gives the text for a pipe or a terminal, where a read may wait for ever. */
type ReadStream = (file: string, part: Part, isPipe: boolean) => Promise<string> | string;

/** @throws TlsError (by rejection) if a file can't be read, or is not in PEM */
export async function readTls(
  { certFile, keyFile, trustedCaFile, crlFile }: TlsFiles,
  readStream: ReadStream,
): Promise<TlsTexts> {
  return {
    cert: await readPem(certFile, "cert", readStream),
    key: await readPem(keyFile, "key", readStream),
    ca: trustedCaFile === null ? null : await readPem(trustedCaFile, "ca", readStream),
    crl: crlFile === undefined || crlFile === null ? null : await readPem(crlFile, "crl", readStream),
    keyMode: (await stat(keyFile)).mode & 0o777,
  };
}

/**
 * Checks that the files' contents fit together and are valid at `now`.
 *
 * @throws TlsError if not
 */
export function identityOf(
  files: TlsFiles,
  { cert, key, ca, crl, keyMode }: TlsTexts,
  now: Date,
  warn: (message: string) => void,
): TlsIdentity {
  const { certFile, keyFile, trustedCaFile, crlFile, allowedCommonName, allowedHostname } = files;
  const inFile = certificatesOf(certFile, cert);
  const [certificate] = inFile;
  if (certificate === undefined) throw new TlsError(`${certFile} contains no certificate.`);
  const trusted = trustedCaFile === null || ca === null ? [] : certificatesOf(trustedCaFile, ca);
  checkChain(certFile, inFile, trusted, now, warn);
  if (!certificate.checkPrivateKey(privateKeyOf(keyFile, key))) {
    throw new TlsError(
      `The key ${keyFile} does not belong to the certificate ${certFile}: give two that belong together.`,
    );
  }
  if ((keyMode & 0o077) !== 0) {
    warn(`The key ${keyFile} can be read by others, its mode is ${keyMode.toString(8)}: use chmod 600.`);
  }
  if (trustedCaFile !== null && ca !== null) checkTrustedCa(trustedCaFile, trusted, now, warn);
  const tls: TlsIdentity = {
    cert,
    key,
    ca,
    crl,
    clientCertAuth: files.clientCertAuth || trustedCaFile !== null,
    allowedCommonName,
    allowedHostname,
    isSelfSigned: false,
  };
  const allowed = allowedCommonName ?? allowedHostname;
  if (allowed !== null && !tls.clientCertAuth)
    warn(
      `The allowed name ${allowed} can't be checked, since the connecting side is not asked for a certificate: give a trusted CA.`,
    );
  try {
    createSecureContext(contextOf(tls));
  } catch (error) {
    if (error instanceof Error && "code" in error && error.code === "ERR_SSL_NO_CIPHER_MATCH")
      throw new TlsError(cipherListFault() ?? "Node's --tls-cipher-list names no cipher that OpenSSL has.");
    throw new TlsError(
      `${[certFile, keyFile, trustedCaFile, crlFile].filter(Boolean).join(", ")}: ${errorText(error)}.`,
    );
  }
  return tls;
}

/** A CA that the certificate does not need may have expired, such as an old root that has signed the trusted one. */
function checkChain(
  file: string,
  inFile: readonly X509Certificate[],
  trusted: readonly X509Certificate[],
  now: Date,
  warn: (message: string) => void,
): void {
  const needed = new Set(pathOf(inFile, trusted).map(({ certificate }) => certificate));
  for (const each of inFile) {
    const fault = validityFault(each, now);
    if (fault === null) continue;
    const name = each === inFile[0] ? "certificate" : `CA ${subjectOf(each)} in`;
    if (needed.has(each)) throw new TlsError(`The ${name} ${file} ${fault}`);
    warn(`The ${name} ${file}, which this member does not need, ${fault}`);
  }
}

/** A bundle of CAs may contain expired ones if at least one is valid. */
function checkTrustedCa(
  file: string,
  certificates: readonly X509Certificate[],
  now: Date,
  warn: (message: string) => void,
): void {
  const faults = certificates.map((certificate) => validityFault(certificate, now));
  const [first] = faults.filter((fault) => fault !== null);
  if (first !== undefined && faults.every((fault) => fault !== null)) {
    throw new TlsError(`The trusted CA ${file} ${first}`);
  }
  for (const certificate of certificates) {
    const fault = validityFault(certificate, now);
    if (fault !== null) warn(`One of the trusted CAs in ${file}, ${subjectOf(certificate)}, ${fault}`);
  }
}

async function readPem(file: string, part: Part, readStream: ReadStream): Promise<string> {
  const what = PART_NAMES[part];
  let text: string;
  try {
    const found = await stat(file);
    const isStream = found.isFIFO() || found.isCharacterDevice();
    text = await (isStream ? readStream(file, part, found.isFIFO()) : readFile(file, "utf8"));
  } catch (error) {
    throw new TlsError(`The ${what} ${file} can't be read: ${errorText(error)}.`);
  }
  if (text.includes("-----BEGIN ")) return text;
  throw new TlsError(`The ${what} ${file} is not in PEM: it has no line "-----BEGIN ...". openssl converts it.`);
}

function certificatesOf(file: string, pem: string): readonly X509Certificate[] {
  const blocks = blocksOf(pem);
  if (blocks.length === 0) throw new TlsError(`${file} contains no certificate, but other data in PEM.`);
  return blocks.map((block, index) => {
    if (block === null) {
      throw new TlsError(`Certificate ${index + 1} in ${file} is incomplete or damaged: write the whole file again.`);
    }
    try {
      return new X509Certificate(block);
    } catch (error) {
      throw new TlsError(`Certificate ${index + 1} in ${file} can't be read: ${errorText(error)}.`);
    }
  });
}

function privateKeyOf(file: string, pem: string): KeyObject {
  try {
    return createPrivateKey(pem);
  } catch (error) {
    throw new TlsError(
      `${file} contains no private key, or one with a passphrase, which is not supported: ${errorText(error)}.`,
    );
  }
}

function validityFault({ validFrom, validTo }: X509Certificate, now: Date): string | null {
  if (now > new Date(validTo)) return `has expired on ${validTo}; now is ${now.toUTCString()}. Make a new one.`;
  if (now >= new Date(validFrom)) return null;
  return `is valid from ${validFrom} on; now is ${now.toUTCString()}. Check the machine's clock, or wait. If the clock was wrong when it was made, make a new one.`;
}

type ContextOptions = Pick<ConnectionOptions, "cert" | "key" | "ca" | "crl" | "minVersion">;

function contextOf({ cert, key, ca, crl }: TlsIdentity): ContextOptions {
  return {
    cert,
    key,
    ...(ca === null ? {} : { ca: trustedOf(ca) }),
    ...(crl === null ? {} : { crl: revocationListsOf(crl) }),
    // Node's flags can raise it, but not lower it.
    minVersion: DEFAULT_MIN_VERSION === "TLSv1.3" ? "TLSv1.3" : "TLSv1.2",
  };
}

/** For `tls.createServer` and `setSecureContext`. */
export function serverOptions(tls: TlsIdentity): NodeTlsOptions {
  const { clientCertAuth } = tls;
  // A resumed session skips the check of certificates. Node keeps no sessions, so without tickets none is resumed.
  const secureOptions = clientCertAuth ? constants.SSL_OP_NO_TICKET : 0;
  return { ...contextOf(tls), requestCert: clientCertAuth, rejectUnauthorized: clientCertAuth, secureOptions };
}

/** For `tls.connect`. */
export function clientOptions(tls: TlsIdentity): ConnectionOptions {
  return { ...contextOf(tls), rejectUnauthorized: !tls.isSelfSigned };
}
