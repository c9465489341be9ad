import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { expect, test } from "vitest";
import { filesIn, folderWith, makePair } from "../security/fixture.ts";
import { loadTls } from "../security/tls.ts";
import { makeCertificate } from "./auto-tls.ts";

test("the certificate is made once, and again when it has expired or lacks its key; the replaced files are kept", async () => {
  const past = new Date(Date.now() - 1_000);
  const { cert, key } = await makePair({ notAfter: past });
  const folder = folderWith({ "cert.pem": cert, "key.pem": key });
  const clientTls = filesIn(folder, { trustedCaFile: null });
  const urls = ["https://127.0.0.1:2379"];
  const make = (): Promise<boolean> =>
    makeCertificate({ clientTls, listenClientUrls: urls, advertiseClientUrls: urls, name: "a" });
  const load = async (): Promise<string> => (await loadTls(clientTls, new Date(), () => undefined)).cert;
  try {
    await expect(load()).rejects.toThrow("has expired");
    expect(await make()).toBe(true);
    const made = await load();
    expect(made).not.toBe(cert);
    expect(await make()).toBe(false);
    // A start was killed when it had replaced the certificate.
    writeFileSync(clientTls.keyFile, key);
    expect(await make()).toBe(true);
    await load();
    const replaced = (number: number) =>
      [clientTls.certFile, clientTls.keyFile].map((file) => readFileSync(`${file}.replaced-${number}`, "utf8"));
    expect([replaced(1), replaced(2)]).toEqual([
      [cert, key],
      [made, key],
    ]);
  } finally {
    rmSync(folder, { recursive: true });
  }
});
