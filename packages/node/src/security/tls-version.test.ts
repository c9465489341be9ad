import { execFileSync } from "node:child_process";
import { expect, test } from "vitest";

test.for([
  ["--tls-min-v1.3", "TLSv1.3"],
  ["--tls-min-v1.0", "TLSv1.2"],
] as const)("with Node's %s, a member asks for %s", ([flag, version]) => {
  const program = `import { serverOptions } from "${new URL("tls.ts", import.meta.url).href}";
    console.log(serverOptions({ ca: null, crl: null }).minVersion);`;
  const words = [flag, "--import", "tsx", "--input-type=module", "--eval", program];
  expect(execFileSync(process.execPath, words, { encoding: "utf8" })).toBe(`${version}\n`);
});
