/** Certificates for tests: a CA, and certificates that it signs. */

import { createPublicKey } from "node:crypto";
import { once } from "node:events";
import { mkdtempSync, writeFileSync } from "node:fs";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { connect, createServer } from "node:tls";
import type { ConnectionOptions, TLSSocket } from "node:tls";
import { generate } from "selfsigned";
import { trustFault } from "./names.ts";
import { clientOptions, serverOptions } from "./tls.ts";
import type { TlsFiles, TlsIdentity } from "./tls.ts";

const DAY_MS = 24 * 60 * 60 * 1000;

export type Pair = { readonly cert: string; readonly key: string };

export type Wishes = {
  /** Null for a certificate without a subject. */
  readonly name?: string | null;
  readonly ca?: Pair;
  readonly notBefore?: Date;
  readonly notAfter?: Date;
  /** In addition to 127.0.0.1 and localhost. */
  readonly host?: string;
  /** In place of all these. */
  readonly onlyHost?: string;
  /** Leaves out localhost. */
  readonly hasOnlyAddress?: boolean;
  readonly onlyUsage?: "serverAuth" | "clientAuth";
};

/** With `ca`, an intermediate CA. With `keyOf`, it has the key of that one. */
export async function makeCa(
  name = "Test CA",
  { ca, notBefore, notAfter, keyOf }: Pick<Wishes, "ca" | "notBefore" | "notAfter"> & { readonly keyOf?: Pair } = {},
): Promise<Pair> {
  const { cert, private: key } = await generate([{ name: "commonName", value: name }], {
    keyType: "ec",
    algorithm: "sha256",
    ...(notBefore === undefined ? {} : { notBeforeDate: notBefore }),
    ...(notAfter === undefined ? {} : { notAfterDate: notAfter }),
    ...(ca === undefined ? {} : { ca }),
    ...(keyOf === undefined ? {} : { keyPair: { privateKey: keyOf.key, publicKey: publicKeyOf(keyOf) } }),
    extensions: [
      { name: "basicConstraints", cA: true, critical: true },
      { name: "keyUsage", keyCertSign: true, cRLSign: true, critical: true },
    ],
  });
  return { cert, key };
}

function publicKeyOf({ key }: Pair): string {
  return createPublicKey(key).export({ type: "spki", format: "pem" }).toString();
}

export async function makePair({
  name = "member",
  ca,
  notBefore,
  notAfter,
  host,
  onlyHost,
  hasOnlyAddress = false,
  onlyUsage,
}: Wishes = {}): Promise<Pair> {
  const { cert, private: key } = await generate(name === null ? [] : [{ name: "commonName", value: name }], {
    keyType: "ec",
    algorithm: "sha256",
    notBeforeDate: notBefore ?? new Date(Date.now() - DAY_MS),
    notAfterDate: notAfter ?? new Date(Date.now() + DAY_MS),
    ...(ca === undefined ? {} : { ca }),
    extensions: [
      { name: "basicConstraints", cA: false },
      { name: "keyUsage", digitalSignature: true },
      { name: "extKeyUsage", serverAuth: onlyUsage !== "clientAuth", clientAuth: onlyUsage !== "serverAuth" },
      {
        name: "subjectAltName",
        altNames:
          onlyHost === undefined
            ? [
                ...(hasOnlyAddress ? [] : [{ type: 2 as const, value: "localhost" }]),
                { type: 7, ip: "127.0.0.1" },
                ...(host === undefined ? [] : [{ type: 2 as const, value: host }]),
              ]
            : [{ type: 2, value: onlyHost }],
      },
    ],
  });
  return { cert, key };
}

/** Writes files into a new folder, which the caller removes. */
export function folderWith(files: Readonly<Record<string, string>>): string {
  const folder = mkdtempSync(join(tmpdir(), "quorate-tls-"));
  for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text, { mode: 0o600 });
  return folder;
}

export function filesIn(folder: string, more: Partial<TlsFiles> = {}): TlsFiles {
  return {
    certFile: join(folder, "cert.pem"),
    keyFile: join(folder, "key.pem"),
    trustedCaFile: join(folder, "ca.pem"),
    clientCertAuth: false,
    allowedCommonName: null,
    allowedHostname: null,
    ...more,
  };
}

/** The result of `loadTls`, without files. */
export function tlsOf({ cert, key }: Pair, ca: Pair | null, more: Partial<TlsIdentity> = {}): TlsIdentity {
  return {
    cert,
    key,
    ca: ca?.cert ?? null,
    crl: null,
    clientCertAuth: ca !== null,
    allowedCommonName: null,
    allowedHostname: null,
    isSelfSigned: false,
    ...more,
  };
}

/** Tries to resume the TLS session of an earlier connection that the server has closed. Returns the data received on both. */
export async function resume(
  options: ConnectionOptions,
): Promise<{ readonly isResumed: boolean; readonly heard: string[] }> {
  const heard: string[] = [];
  let session: Buffer | undefined;
  let isResumed = false;
  for (let attempt = 0; attempt < 2; attempt++) {
    const socket: TLSSocket = connect({ ...options, ...(session === undefined ? {} : { session }) });
    let text = "";
    socket.on("session", (given: Buffer) => (session = given));
    socket.on("secureConnect", () => (isResumed = socket.isSessionReused()));
    socket.on("data", (piece: Buffer) => (text += piece.toString("latin1")));
    socket.on("error", () => undefined);
    await new Promise((resolve) => socket.on("close", resolve));
    heard.push(text);
  }
  return { isResumed, heard };
}

/** The listener's `trustFault` for a connection. Rejects if the connecting side does not trust the listener. */
export async function faultOf(listening: TlsIdentity, connecting: TlsIdentity): Promise<string | null> {
  let fault: string | null = "no connection arrived";
  const server = createServer({ ...serverOptions(listening), rejectUnauthorized: false }, (socket) => {
    fault = trustFault(socket);
    socket.on("error", () => undefined).end();
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  const { port } = server.address() as AddressInfo;
  try {
    await once(connect({ host: "127.0.0.1", port, ...clientOptions(connecting) }).resume(), "close");
  } finally {
    server.close();
  }
  return fault;
}
