import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { collected } from "../report/console.ts";
import { emitTest } from "./emit-test.ts";

test("a spec in a folder whose name begins with a dot is not imported as a package", () => {
  const folder = mkdtempSync(join(tmpdir(), "quorate-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const file = join(folder, "a.test.ts");
  const origin = { spec: "a", parameters: {}, property: "small", kind: "always" };
  collected((console) => emitTest(console, origin, [], join(folder, ".specs", "a.ts"), file));
  expect(readFileSync(file, "utf8")).toContain('import spec from "./.specs/a.ts";');
});
