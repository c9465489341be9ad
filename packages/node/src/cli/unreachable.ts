/** Finds out why a member can't be reached, since gRPC only reports a timeout. */

import { once } from "node:events";
import { connect as connectPlain } from "node:net";
import type { Socket } from "node:net";
import { connect as connectTls } from "node:tls";
import type { TLSSocket } from "node:tls";

/** The maximum time for each attempt to connect. */
const PROBE_MS = 1_000;

/** The credentials of the failed connection; null without TLS. */
export type Credentials = {
  readonly ca: Buffer | null;
  readonly cert: Buffer | null;
  readonly key: Buffer | null;
  readonly rejectUnauthorized: boolean;
} | null;

/** The error code if the time is over: the member hangs, or the machine is very busy. This tells nothing of its settings. */
const TIMEOUT = "ABORT_ERR";

/**
 * The error code if the server ends the connection after the handshake. Quorate's members do so if they don't accept the client's
 * certificate, or if there is none.
 */
const ENDED = "ENDED";

/** The error code if a server with TLS does not speak HTTP/2, as clients do. Members among themselves have a protocol of their own. */
const OTHER = "OTHER";
const OTHER_PORT = "it does not answer clients there, perhaps since that is its port for other members";

const GIVE_CA = "Give the certificate of the CA that has signed it as --cacert";

/** The error codes for a server's certificate that the signing CA alone does not cure. */
const REMEDIES: ReadonlyMap<string, string> = new Map([
  ["UNABLE_TO_GET_ISSUER_CERT", "Add the root CA above the signing CA to the file of --cacert"],
  ["CERT_HAS_EXPIRED", "It or a CA above it has expired: renew that one, or correct this machine's clock"],
  ["CERT_NOT_YET_VALID", "It or a CA above it is not valid yet: wait, or correct this machine's clock"],
  ["INVALID_PURPOSE", "Give the member one with the key usage serverAuth"],
  ["ERR_TLS_CERT_ALTNAME_INVALID", "It is for another host: use a name or address from it in --endpoints"],
]);

/** What a client of HTTP/2 sends first: the preface, and settings without a value. */
const GREETING = Buffer.concat([
  Buffer.from("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"),
  Buffer.from([0, 0, 0, 4, 0, 0, 0, 0, 0]),
]);

/** The reason with a remedy, as the end of a sentence; null if none was found. */
export async function reasonOf(
  endpoint: string,
  tried: Credentials,
  probeMs: number = PROBE_MS,
): Promise<string | null> {
  const [, host = "", port = ""] = /^(.*):(\d+)$/.exec(endpoint) ?? [];
  const address = { host: host.replace(/^\[|\]$/g, ""), port: Number(port) };
  const refusal = await failureOf(connectPlain(address), "connect", probeMs);
  if (refusal !== null) return refusal === "ECONNREFUSED" ? "nothing listens there" : null;
  const handshake = ({ ca, cert, key, rejectUnauthorized }: NonNullable<Credentials>): Promise<string | null> => {
    const files = { ca: ca ?? undefined, cert: cert ?? undefined, key: key ?? undefined };
    const servername = isName(address.host) ? address.host : "";
    const options = { ...address, ...files, servername, rejectUnauthorized, ALPNProtocols: ["h2"] };
    return failureOf(connectTls(options), "secureConnect", probeMs);
  };
  const anyServer = await handshake({ ca: null, cert: null, key: null, rejectUnauthorized: false });
  if (anyServer === TIMEOUT) return null;
  if (anyServer === OTHER) return OTHER_PORT;
  const speaksTls = anyServer === null || wantsCertificate(anyServer);
  if (tried === null) {
    if (!speaksTls) return (await isGreeted(connectPlain(address), probeMs)) ? null : OTHER_PORT;
    const more = anyServer === null ? "" : ", and --cert and --key, since it asks clients for a certificate";
    return `it speaks TLS. Give the certificate of the CA that has signed its own as --cacert${more}`;
  }
  if (!speaksTls) return "it does not speak TLS. Leave out --cacert, --cert and --key, and write http:// for https://";
  const failure = await handshake(tried);
  if (failure === null || failure === TIMEOUT) return null;
  if (wantsCertificate(failure))
    return "it asks clients for a certificate that it trusts. Give one by --cert and --key";
  return `its certificate is not trusted (${failure}). ${REMEDIES.get(failure) ?? GIVE_CA}`;
}

/** The error code with which a connection ends, or null if it succeeds. */
async function failureOf(
  socket: Socket | TLSSocket,
  event: "connect" | "secureConnect",
  withinMs: number,
): Promise<string | null> {
  const signal = AbortSignal.timeout(withinMs);
  socket.on("error", () => undefined);
  try {
    // Each of these fails with the socket's error.
    await once(socket, event, { signal });
    // A server that requires a certificate reports that only after the client has finished its side of the handshake. One that
    // accepts the client greets it, as HTTP/2 requires.
    if (event === "connect") return null;
    if ("alpnProtocol" in socket && socket.alpnProtocol !== "h2") return OTHER;
    return await Promise.race([
      once(socket, "data").then(() => null),
      once(socket, "close").then(() => ENDED),
      once(signal, "abort").then(() => null),
    ]);
  } catch (error) {
    return codeOf(error);
  } finally {
    socket.destroy();
  }
}

/** Whether the server answers a client, or may do so: it can hang, or the machine can be very busy. */
async function isGreeted(socket: Socket, withinMs: number): Promise<boolean> {
  const signal = AbortSignal.timeout(withinMs);
  socket.on("error", () => undefined);
  try {
    await once(socket, "connect", { signal });
    socket.write(GREETING);
    return await Promise.race([
      once(socket, "data").then(() => true),
      once(socket, "close").then(() => false),
      once(signal, "abort").then(() => true),
    ]);
  } catch {
    return true;
  } finally {
    socket.destroy();
  }
}

function codeOf(error: unknown): string {
  return error instanceof Error && "code" in error ? String(error.code) : String(error);
}

function wantsCertificate(code: string): boolean {
  return code === ENDED || /ALERT_(CERTIFICATE_REQUIRED|HANDSHAKE_FAILURE|BAD_CERTIFICATE|UNKNOWN_CA)/.test(code);
}

/** Only host names are sent to a server, since TLS does not allow addresses there. */
function isName(host: string): boolean {
  return !/^[\d.]+$|:/.test(host);
}
