import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { readArrays, writeArrays } from "./file.ts";

const folder = mkdtempSync(join(tmpdir(), "quorate-arrays-"));
afterAll(() => rmSync(folder, { recursive: true }));

test("arrays are read as they were written", () => {
  const file = join(folder, "arrays");
  const arrays = [Int32Array.of(1, -2), new Uint8Array(0), Float64Array.of(0.5), Uint16Array.of(3)];
  writeArrays(file, { name: "these" }, arrays);
  expect(readArrays(file, (head) => head)).toEqual({ head: { name: "these" }, arrays });
});

test("a file with any changed byte is refused in plain words", () => {
  const file = join(folder, "damaged");
  writeArrays(file, { name: "these" }, [Int32Array.of(1, -2), Float64Array.of(0.5)]);
  const whole = readFileSync(file);
  for (const [at, byte] of whole.entries()) {
    for (const bit of [1, 128]) {
      writeFileSync(file, whole.with(at, byte ^ bit));
      expect(() => readArrays(file, (head) => head), `byte ${at}`).toThrow(
        /^it (is damaged|has another format|ends too early)$/,
      );
    }
  }
});
