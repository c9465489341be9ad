import { execFileSync } from "node:child_process";
import { X509Certificate } from "node:crypto";
import { rmSync, utimesSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, expect, onTestFinished, test, vi } from "vitest";
import { until } from "../peers/fixture.ts";
import { firstToExpire } from "./expiry.ts";
import { filesIn, folderWith, makeCa, makePair, tlsOf } from "./fixture.ts";
import type { Pair } from "./fixture.ts";
import { watchTls } from "./renewal.ts";
import type { Renewal } from "./renewal.ts";
import type { TlsFiles, TlsIdentity } from "./tls.ts";

const ca = await makeCa();
const pair = await makePair({ ca });
const later = await makePair({ ca, name: "later" });

type Line = { readonly details: object; readonly message: string };
type Watched = {
  readonly folder: string;
  readonly renewed: TlsIdentity[];
  readonly infos: Line[];
  readonly warnings: Line[];
};

const CANT_BE_USED = "the renewed certificate can't be used; the previous one stays in use";
const renewals: Renewal[] = [];
const folders: string[] = [];
afterEach(() => {
  for (const renewal of renewals.splice(0)) renewal.stop();
  for (const folder of folders.splice(0)) rmSync(folder, { recursive: true });
});

async function watch(
  inUse = pair,
  urls?: readonly string[],
  more: Partial<TlsFiles> = {},
  trusted = ca,
): Promise<Watched> {
  const folder = folderWith({ "cert.pem": inUse.cert, "key.pem": inUse.key, "ca.pem": trusted.cert });
  folders.push(folder);
  const watched: Watched = { folder, renewed: [], infos: [], warnings: [] };
  const files = filesIn(folder, more);
  renewals.push(
    watchTls({
      files,
      inUse: tlsOf(inUse, trusted),
      everyMs: 2,
      ...(urls === undefined ? {} : { urls: () => urls }),
      log: {
        info: (details, message) => void watched.infos.push({ details, message }),
        warn: (details, message) => void watched.warnings.push({ details, message }),
      },
      onRenewed: (tls) => void watched.renewed.push(tls),
    }),
  );
  return watched;
}

function write({ folder }: Watched, files: Readonly<Record<string, string>>): void {
  for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text);
}

test("new files are used once, even if they have the times of the old ones", async () => {
  const watched = await watch();
  const long = new Date("2020-01-01");
  for (const name of ["cert.pem", "key.pem"]) utimesSync(join(watched.folder, name), long, long);
  write(watched, { "key.pem": later.key, "cert.pem": later.cert });
  for (const name of ["cert.pem", "key.pem"]) utimesSync(join(watched.folder, name), long, long);
  await until(() => watched.renewed.length > 0);
  expect(watched.renewed[0]).toMatchObject({ cert: later.cert, key: later.key, ca: ca.cert, clientCertAuth: true });
  expect(watched.infos).toMatchObject([{ message: "took a renewed certificate" }]);
  const other = await makeCa("Other CA");
  write(watched, { "ca.pem": `${ca.cert}\n${other.cert}` });
  await until(() => watched.renewed.length > 1);
  expect(watched.renewed).toMatchObject([{ ca: ca.cert }, { ca: `${ca.cert}\n${other.cert}` }]);
});

test("incomplete files are not used; they are reported once, and used when complete", async () => {
  const watched = await watch();
  write(watched, { "cert.pem": later.cert });
  await until(() => watched.warnings.length > 0);
  const { folder } = watched;
  const reason = `The key ${folder}/key.pem does not belong to the certificate ${folder}/cert.pem: give two that belong together.`;
  expect(watched.warnings).toEqual([{ details: { reason }, message: CANT_BE_USED }]);
  rmSync(join(folder, "key.pem"));
  await until(() => watched.warnings.length > 1);
  expect(watched.warnings[1]).toMatchObject({
    details: { reason: expect.stringContaining(`The key ${folder}/key.pem can't be read: ENOENT`) },
    message: CANT_BE_USED,
  });
  expect(watched.renewed).toEqual([]);
  write(watched, { "key.pem": later.key });
  await until(() => watched.renewed.length > 0);
  expect(watched.renewed[0]).toMatchObject({ cert: later.cert, key: later.key });
  expect(watched.warnings.filter(({ message }) => message === CANT_BE_USED)).toHaveLength(2);
});

test("a new certificate that has expired is not used, and the reason has its times", async () => {
  const watched = await watch();
  const [notBefore, notAfter] = [new Date("2020-01-01T00:00:00Z"), new Date("2020-01-02T00:00:00Z")];
  const old = await makePair({ ca, notBefore, notAfter });
  write(watched, { "key.pem": old.key, "cert.pem": old.cert });
  await until(() =>
    watched.warnings.some(({ details }) => /cert\.pem has expired on Jan {2}2/.test(JSON.stringify(details))),
  );
  expect(watched.renewed).toEqual([]);
});

test("an expired certificate in use is reported once", async () => {
  const [notBefore, notAfter] = [new Date("2020-01-01T00:00:00Z"), new Date("2020-01-02T00:00:00Z")];
  const watched = await watch(await makePair({ ca, notBefore, notAfter }));
  await until(() => watched.warnings.length > 0);
  write(watched, { "key.pem": later.key, "cert.pem": later.cert });
  await until(() => watched.renewed.length > 0);
  const said = watched.warnings.filter(({ message }) => message !== CANT_BE_USED);
  expect(said).toEqual([
    {
      details: {
        reason: `The certificate ${watched.folder}/cert.pem has expired on Thu, 02 Jan 2020 00:00:00 GMT. Replace it.`,
      },
      message: "others refuse connections with the current certificate",
    },
  ]);
});

const PAST = { notBefore: new Date("2020-01-01"), notAfter: new Date("2020-01-02") };

test.each(["cert.pem", "ca.pem"])("an expired CA in %s above the certificate in use is reported", async (file) => {
  const isRoot = file === "ca.pem";
  const root = await makeCa("Root", isRoot ? PAST : {});
  const mid = await makeCa("Mid", { ca: root, ...(isRoot ? {} : PAST) });
  const { cert, key } = await makePair({ ca: mid });
  const { folder, warnings } = await watch({ cert: `${cert}\n${mid.cert}`, key }, undefined, {}, root);
  await until(() => warnings.length > 0);
  const name = `The CA CN=${isRoot ? "Root" : "Mid"} in ${folder}/${file}`;
  const reason = `${name} has expired on Thu, 02 Jan 2020 00:00:00 GMT. Replace it, and the certificates that it has signed.`;
  expect(warnings).toEqual([
    { details: { reason }, message: "others refuse connections with the current certificate" },
  ]);
});

test("the end of the only trusted CA is reported, also if it has not signed the certificate", async () => {
  const { warnings } = await watch(pair, undefined, {}, await makeCa("Clients", PAST));
  await until(() => warnings.length > 0);
  const details = { reason: expect.stringMatching(/^The CA CN=Clients in .*ca\.pem has expired/) };
  expect(warnings).toEqual([{ details, message: "no trusted CA is valid, so new connections are refused" }]);
});

test("a trusted intermediate CA counts, although the chain has a later one", async () => {
  const mid = await makeCa("Mid", { ca });
  const old = await makeCa("Mid", { ca, keyOf: mid, ...PAST });
  const cert = `${(await makePair({ ca: mid })).cert}\n${mid.cert}`;
  expect(firstToExpire({ cert, ca: `${ca.cert}\n${old.cert}` })).toMatchObject({ role: "trusted", end: PAST.notAfter });
});

test("an expired CA that has not signed the certificate is not the first to expire", async () => {
  const other = await makeCa("Other", PAST);
  const { certificate } = firstToExpire({ cert: pair.cert, ca: `${other.cert}\n${ca.cert}` });
  expect(certificate.subject).toBe("CN=member");
});

test("a certificate for another host is reported at once, though open connections stay", async () => {
  const elsewhere = await makePair({ ca, onlyHost: "other.test" });
  const reason = "the certificate is for DNS:other.test, but others connect to 127.0.0.1";
  const urls = ["https://127.0.0.1:2380", "https://other.test:2380", "http://10.0.0.1:2380"];
  const watched = await watch(pair, urls.slice(0, 1));
  write(watched, { "key.pem": elsewhere.key, "cert.pem": elsewhere.cert });
  await until(() => watched.renewed.length > 0);
  const warning = { details: { reason }, message: "others can't connect to this member with its certificate" };
  expect(watched.warnings.filter(({ message }) => message !== CANT_BE_USED)).toEqual([warning]);
  // So is one that the member starts with.
  expect((await watch(elsewhere, urls)).warnings).toEqual([warning]);
});

/** The warnings about a renewed certificate that was taken. */
async function warningsFor({ cert, key }: Pair, urls?: readonly string[], more?: Partial<TlsFiles>): Promise<Line[]> {
  const watched = await watch(pair, urls, more);
  write(watched, { "key.pem": key, "cert.pem": cert });
  await until(() => watched.renewed.length > 0);
  return watched.warnings.filter(({ message }) => message !== CANT_BE_USED);
}

const URLS = ["https://127.0.0.1:2380"];
// The name of the trusted one, with another key.
const foreign = await makePair({ ca: await makeCa() });

test.each<[string, Pair, Partial<TlsFiles>]>([
  ["does not have the allowed common name: CN=later", later, { allowedCommonName: "member" }],
  ["is not valid for the allowed host name", later, { allowedHostname: "chief.test" }],
  ["is not signed by a CA that this member trusts: its issuer is CN=Test CA", foreign, {}],
])("a member's certificate is taken with a warning if it %s", async (reason, renewed, more) => {
  expect(await warningsFor(renewed, URLS, more)).toEqual([
    {
      details: { reason: expect.stringContaining(reason) },
      message: "members with the same settings as this one refuse its certificate",
    },
  ]);
});

test("a chain to the trusted CA gives no warning, nor does another CA on the port for clients", async () => {
  const mid = await makeCa("Mid", { ca });
  const { cert, key } = await makePair({ ca: mid });
  expect(await warningsFor({ cert: `${cert}\n${mid.cert}`, key }, URLS, { allowedCommonName: "member" })).toEqual([]);
  expect(await warningsFor(foreign)).toEqual([]);
});

test("an old root that has signed the trusted one too may expire", async () => {
  const old = await makeCa("Old", PAST);
  const cross = await makeCa("Test CA", { ca: old, keyOf: ca, ...PAST });
  const cert = `${pair.cert}\n${cross.cert}`;
  expect(firstToExpire({ cert, ca: `${old.cert}\n${ca.cert}` }).role).toBe("own");
  expect(firstToExpire({ cert, ca: old.cert }).role).not.toBe("own");
});

test("a certificate whose names Node can't read is reported, and still renewed", async () => {
  const unreadable = (): never => {
    throw new Error("Operation failed");
  };
  for (const method of ["checkHost", "toLegacyObject"] as const) {
    vi.spyOn(X509Certificate.prototype, method).mockImplementation(unreadable);
  }
  onTestFinished(() => void vi.restoreAllMocks());
  const watched = await watch(pair, ["https://localhost:1"], { allowedCommonName: "later" });
  write(watched, { "cert.pem": later.cert, "key.pem": later.key });
  await until(() => watched.renewed.length > 0);
  const details = { reason: "the certificate can't be read: Error: Operation failed" };
  expect(watched.warnings.slice(-2)).toMatchObject([{ details }, { details }]);
});

test.skipIf(process.platform === "win32")("a pipe is not read again, and other files are still renewed", async () => {
  const both = ca.cert + (await makeCa("Next CA")).cert;
  const { folder, renewed, warnings } = await watch();
  rmSync(join(folder, "key.pem"));
  execFileSync("mkfifo", ["-m", "600", join(folder, "key.pem")]);
  writeFileSync(join(folder, "ca.pem"), both);
  await until(() => renewed.length > 0);
  expect([renewed[0]?.key, renewed[0]?.ca, warnings]).toEqual([pair.key, both, []]);
});
