import { once } from "node:events";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { createSecureServer, createServer } from "node:http2";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import tls from "node:tls";
import { expect, onTestFinished, test, vi } from "vitest";
import { makeCa, makePair } from "../security/fixture.ts";
import { MemberClient } from "./client.ts";

const { connect } = tls;

/** Resolves with the first error of a TLS connection that this process opens. gRPC only tries again, and does not report it. */
function tlsError(): Promise<unknown> {
  return new Promise((resolve) => {
    const spy = vi.spyOn(tls, "connect").mockImplementation((...given) => connect(...given).once("error", resolve));
    onTestFinished(() => spy.mockRestore());
  });
}

/** Connects to a server with such a certificate. Returns the name that the server was told, or the handshake's error. */
async function nameSentTo(host: string, wishes: Parameters<typeof makePair>[0], skipVerification = false) {
  const ca = await makeCa();
  const folder = mkdtempSync(join(tmpdir(), "quorate-client-"));
  const caFile = join(folder, "ca.pem");
  writeFileSync(caFile, ca.cert);
  const server = createSecureServer(await makePair({ ...wishes, ca })).listen(0, "127.0.0.1");
  await once(server, "listening");
  let name: unknown = null;
  server.on("secureConnection", (socket) => (name = socket.on("error", () => {}).servername));
  const endpoint = `https://${host}:${(server.address() as AddressInfo).port}`;
  const dialMs = 300_000;
  const files = { caFile, certFile: null, keyFile: null };
  const client = new MemberClient(endpoint, { endpoints: [], ...files, skipVerification, dialMs, commandMs: dialMs });
  onTestFinished(() => {
    client.close();
    server.close();
    rmSync(folder, { recursive: true });
  });
  return await Promise.race([tlsError(), client.connect().then(() => name, String)]);
}

test("a host's name is sent in the handshake, and an IP address is not", async () => {
  expect(await nameSentTo("localhost", {})).toBe("localhost");
  expect(await nameSentTo("127.0.0.1", { hasOnlyAddress: true })).toBe("address.invalid");
});

test("the certificate has to be for the address, and not for the name that is sent in its place", async () => {
  const wishes = { onlyHost: "address.invalid" };
  expect(await nameSentTo("127.0.0.1", wishes)).toMatchObject({
    code: "ERR_TLS_CERT_ALTNAME_INVALID",
    host: "127.0.0.1",
  });
  // The handshake itself works.
  expect(await nameSentTo("127.0.0.1", wishes, true)).toBe("address.invalid");
});

test("a member may send megabytes before the client has answered", async () => {
  const server = createServer().listen(0, "127.0.0.1");
  await once(server, "listening");
  const opened = once(server, "session");
  const files = { caFile: null, certFile: null, keyFile: null, skipVerification: false };
  const endpoint = `127.0.0.1:${(server.address() as AddressInfo).port}`;
  const client = new MemberClient(endpoint, { endpoints: [], ...files, dialMs: 300_000, commandMs: 300_000 });
  onTestFinished(() => {
    client.close();
    server.close();
  });
  const [[session]] = await Promise.all([opened, client.connect()]);
  const windows = () => Math.min(session.remoteSettings.initialWindowSize, session.state.remoteWindowSize);
  await expect.poll(windows).toBeGreaterThan(10_000_000);
});
