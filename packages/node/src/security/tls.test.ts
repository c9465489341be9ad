import { once } from "node:events";
import { chmodSync, rmSync, writeFileSync } from "node:fs";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { createServer } from "node:tls";
import { afterEach, expect, onTestFinished, test } from "vitest";
import { faultOf, filesIn, folderWith, makeCa, makePair, resume, tlsOf } from "./fixture.ts";
import { revocationsOf } from "./testing/revocations.ts";
import { loadTls, serverOptions, TlsError } from "./tls.ts";
import type { TlsFiles } from "./tls.ts";

const ca = await makeCa();
const pair = await makePair({ ca });
const HOUR_MS = 60 * 60 * 1000;

const folders: string[] = [];
afterEach(() => {
  for (const folder of folders.splice(0)) rmSync(folder, { recursive: true });
});

/** A folder with valid files, and the test's changes. */
function setUp(changed: Readonly<Record<string, string>> = {}): string {
  const folder = folderWith({ "cert.pem": pair.cert, "key.pem": pair.key, "ca.pem": ca.cert, ...changed });
  folders.push(folder);
  return folder;
}

async function load(folder: string, more: Partial<TlsFiles> = {}, now = new Date()): Promise<readonly string[]> {
  const warnings: string[] = [];
  await loadTls(filesIn(folder, more), now, (warning) => warnings.push(warning));
  return warnings;
}

test("valid files are accepted, and a trusted CA makes client certificates required", async () => {
  const folder = setUp();
  const tls = await loadTls(filesIn(folder), new Date(), (warning) => {
    throw new Error(warning);
  });
  expect(tls).toMatchObject({ cert: pair.cert, key: pair.key, ca: ca.cert, clientCertAuth: true, isSelfSigned: false });
  const open = await loadTls(filesIn(folder, { trustedCaFile: null }), new Date(), () => undefined);
  expect(open.clientCertAuth).toBe(false);
});

test.each([
  ["a certificate that is missing", "certFile", "The certificate /nowhere/file can't be read: ENOENT"],
  ["a key that is missing", "keyFile", "The key /nowhere/file can't be read: ENOENT"],
  ["a CA that is missing", "trustedCaFile", "The trusted CA /nowhere/file can't be read: ENOENT"],
  ["a list of revocations that is missing", "crlFile", "The list of revoked certificates /nowhere/file can't be read"],
])("%s is named", async (_, field, text) => {
  const folder = setUp();
  await expect(load(folder, { [field]: "/nowhere/file" })).rejects.toThrow(text);
  await expect(load(folder, { [field]: "/nowhere/file" })).rejects.toThrow(TlsError);
});

test.each<[string, Record<string, string>, string]>([
  ["a certificate that is not PEM", { "cert.pem": "0\x82binary" }, "cert.pem is not in PEM"],
  ["a key in the certificate's place", { "cert.pem": pair.key }, "cert.pem contains no certificate"],
  ["a damaged certificate", { "cert.pem": pair.cert.replace(/\n[^-]{8}/, "\nAAAAAAAA") }, "Certificate 1 in "],
  ["a certificate in the key's place", { "key.pem": pair.cert }, "key.pem contains no private key"],
  ["an invalid CA", { "ca.pem": pair.key }, "ca.pem contains no certificate"],
])("%s is named", async (_, changed, text) => {
  await expect(load(setUp(changed))).rejects.toThrow(text);
});

test("the error for another certificate's key names the files", async () => {
  const other = await makePair({ ca });
  const folder = setUp({ "key.pem": other.key });
  await expect(load(folder)).rejects.toThrow(
    `The key ${folder}/key.pem does not belong to the certificate ${folder}/cert.pem`,
  );
});

test("errors about validity contain the dates", async () => {
  const [notBefore, notAfter] = [new Date("2020-01-01T00:00:00Z"), new Date("2020-01-02T00:00:00Z")];
  const old = await makePair({ ca, notBefore, notAfter });
  const folder = setUp({ "cert.pem": old.cert, "key.pem": old.key });
  const justBefore = new Date(notBefore.getTime() - HOUR_MS);
  await expect(load(folder)).rejects.toThrow(/cert\.pem has expired on Jan {2}2 00:00:00 2020 GMT; now is /);
  await expect(load(folder, {}, justBefore)).rejects.toThrow(
    /cert\.pem is valid from Jan {2}1 00:00:00 2020 GMT on; now is /,
  );
  expect(await load(folder, { trustedCaFile: null }, new Date(notBefore.getTime() + HOUR_MS))).toEqual([]);
});

test("the error for an expired CA in the certificate's file names that CA", async () => {
  const mid = await makeCa("Mid", { ca, notBefore: new Date("2020-01-01"), notAfter: new Date("2020-01-02") });
  const { cert, key } = await makePair({ ca: mid });
  await expect(load(setUp({ "cert.pem": `${cert}\n${mid.cert}`, "key.pem": key }))).rejects.toThrow(
    /^The CA CN=Mid in .*cert\.pem has expired on Jan {2}2/,
  );
});

test("a renewed CA in the chain need not have begun", async () => {
  const mid = await makeCa("Mid", { ca });
  const next = await makeCa("Mid", {
    ca,
    keyOf: mid,
    notBefore: new Date("2090-01-01"),
    notAfter: new Date("2091-01-01"),
  });
  const { cert, key } = await makePair({ ca: mid });
  const folder = setUp({ "cert.pem": `${cert}\n${mid.cert}\n${next.cert}`, "key.pem": key });
  expect(await load(folder)).toEqual([expect.stringContaining("does not need, is valid from")]);
});

test.each(["a root that an old one has signed", "a CA before its renewal"])(
  "%s may expire in the chain, with a warning",
  async (kind) => {
    const past = { notBefore: new Date("2020-01-01"), notAfter: new Date("2020-01-02") };
    const mid = await makeCa("Mid", { ca });
    const { cert, key } = await makePair({ ca: mid });
    const cas = kind.startsWith("a root")
      ? [mid, await makeCa("Test CA", { ca: await makeCa("Old"), keyOf: ca, ...past })]
      : [await makeCa("Mid", { ca, keyOf: mid, ...past }), mid];
    const chain = { cert: [cert, ...cas.map((one) => one.cert)].join("\n"), key };

    expect(await load(setUp({ "cert.pem": chain.cert, "key.pem": key }))).toEqual([
      expect.stringContaining("does not need, has expired"),
    ]);
    expect(await faultOf(tlsOf(chain, ca), tlsOf(chain, ca))).toBeNull();
  },
);

test("an expired intermediate CA is refused also if a renewed one is trusted, or no CA is", async () => {
  const mid = await makeCa("Mid", { ca });
  const old = await makeCa("Mid", {
    ca,
    keyOf: mid,
    notBefore: new Date("2020-01-01"),
    notAfter: new Date("2020-01-02"),
  });
  const { cert, key } = await makePair({ ca: mid });
  const folder = setUp({ "cert.pem": `${cert}\n${old.cert}`, "key.pem": key, "ca.pem": `${ca.cert}\n${mid.cert}` });
  for (const more of [{}, { trustedCaFile: null }])
    await expect(load(folder, more)).rejects.toThrow(/CN=Mid in .* has expired/);
});

test("one valid CA among expired ones is enough, with a warning for those", async () => {
  const old = await makePair({ notBefore: new Date("2020-01-01"), notAfter: new Date("2020-01-02") });
  expect(await load(setUp({ "ca.pem": `${old.cert}\n${ca.cert}` }))).toEqual([
    expect.stringMatching(/ca\.pem, CN=member, has expired on Jan/),
  ]);
  await expect(load(setUp({ "ca.pem": old.cert }))).rejects.toThrow(/The trusted CA .*ca\.pem has expired/);
});

test("a key that others can read gives a warning", async () => {
  const folder = setUp();
  chmodSync(join(folder, "key.pem"), 0o644);
  expect(await load(folder)).toEqual([expect.stringContaining("its mode is 644: use chmod 600")]);
});

test("the error for an invalid revocation list names the file", async () => {
  const folder = setUp();
  writeFileSync(join(folder, "crl.pem"), ca.cert);
  await expect(load(folder, { crlFile: join(folder, "crl.pem") })).rejects.toThrow("crl.pem");
});

const second = await makeCa("Second CA");
const half = second.cert.slice(0, 300);

test("each revocation list of a file counts", async () => {
  const [valid, revoked] = [await makePair({ ca: second }), await makePair({ ca: second })];
  const lists = `${await revocationsOf(ca, [])}\n${await revocationsOf(second, [revoked])}`;
  const folder = setUp({ "ca.pem": `${ca.cert}\n${second.cert}`, "crl.pem": lists });
  const tls = await loadTls(filesIn(folder, { crlFile: join(folder, "crl.pem") }), new Date(), () => undefined);
  expect(await faultOf(tls, tlsOf(pair, ca))).toBeNull();
  expect(await faultOf(tls, tlsOf(valid, ca))).toBeNull();
  expect(await faultOf(tls, tlsOf(revoked, ca))).toContain("was revoked");
});

test.each([16, 100])("a file that ends after %i characters of its second revocation list is refused", async (kept) => {
  const list = await revocationsOf(ca, []);
  const folder = setUp({ "crl.pem": `${list}\n${list.slice(0, kept)}` });
  await expect(load(folder, { crlFile: join(folder, "crl.pem") })).rejects.toThrow("crl.pem");
});

test.each([
  ["ends within a certificate", `${ca.cert}\n${half}`, 2],
  ["ends within a first line", `${ca.cert}\n-----BEGIN CERT`, 2],
  ["begins with half a certificate", `${half}\n${ca.cert}`, 1],
  ["goes on in the line of half a certificate", `${half}${ca.cert}`, 1],
])("a bundle of CAs that %s is refused", async (_, bundle, number) => {
  const folder = setUp({ "ca.pem": bundle });
  await expect(load(folder)).rejects.toThrow(`Certificate ${number} in ${folder}/ca.pem is incomplete or damaged`);
});

test.each([
  ["no line break between two", `${second.cert.trim()}${ca.cert}`],
  ["comments", `# Each begins with -----BEGIN CERTIFICATE-----\n${second.cert}\nsubject=Test CA\n${ca.cert}\n# end`],
  ["CRLF and a BOM", `\uFEFF${ca.cert.replaceAll("\n", "\r\n")}`],
  ["a key", `${second.key}\n${ca.cert}`],
  ["OpenSSL's own label", `${second.cert}\n${ca.cert.replaceAll("CERTIFICATE", "TRUSTED CERTIFICATE")}`],
])("the CAs of a bundle with %s are trusted", async (_, bundle) => {
  const tls = await loadTls(filesIn(setUp({ "ca.pem": bundle })), new Date(), () => undefined);
  expect(await faultOf(tls, tls)).toBeNull();
});

test("a CA whose first line is commented out is not trusted", async () => {
  const tls = await loadTls(filesIn(setUp({ "ca.pem": `${second.cert}\n#${ca.cert}` })), new Date(), () => undefined);
  expect(await faultOf(tls, tlsOf(pair, ca))).toContain("is not signed by a trusted CA");
});

test.each(["TLSv1.2", "TLSv1.3"] as const)(
  "%s resumes sessions only if no certificate is required",
  async (maxVersion) => {
    const server = createServer(serverOptions(tlsOf(pair, ca)), (socket) => void socket.end("hello"));
    await once(server.listen(0, "127.0.0.1"), "listening");
    onTestFinished(() => void server.close());
    const options = {
      host: "127.0.0.1",
      port: (server.address() as AddressInfo).port,
      ...pair,
      ca: ca.cert,
      maxVersion,
    };
    expect(await resume(options)).toEqual({ isResumed: false, heard: ["hello", "hello"] });
    server.setSecureContext(serverOptions(tlsOf(pair, ca)));
    expect(await resume(options)).toMatchObject({ isResumed: false });
    server.setSecureContext(serverOptions(tlsOf(pair, ca, { clientCertAuth: false })));
    expect(await resume(options)).toMatchObject({ isResumed: true });
  },
);

test.for(["allowedCommonName", "allowedHostname"])(
  "%s gives a warning if no certificate is asked for",
  async (name) => {
    expect(await load(setUp(), { [name]: "a", trustedCaFile: null })).toEqual([
      expect.stringContaining("The allowed name a can't be checked"),
    ]);
    expect(await load(setUp(), { [name]: "a" })).toEqual([]);
  },
);
