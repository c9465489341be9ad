import { existsSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, join } from "node:path";
import { expect, onTestFinished, test, vi } from "vitest";
import { RELEASE } from "../bench/install-release.ts";
import type { Figure } from "./figures.ts";
import { measureBoth, rivalFor } from "./rivals.ts";

const COMMAND = new URL("../../../packages/node/bin/quorate.mjs", import.meta.url).href;

/**
 * Replaces git and npm until the test ends. The release that they install is this clone's command, except that it creates the file
 * `started` in the returned folder. npm ends with `npmCode`.
 */
function fakeInstallation(npmCode: number): string {
  const folder = mkdtempSync(join(tmpdir(), "rivals-"));
  onTestFinished(() => {
    vi.unstubAllEnvs();
    rmSync(folder, { recursive: true, force: true });
  });
  const release = `import { writeFileSync } from "node:fs";
writeFileSync(${JSON.stringify(join(folder, "started"))}, "");
await import(${JSON.stringify(COMMAND)});`;
  const git = `[ "$*" = "checkout --quiet ${RELEASE}" ] || exit 0
mkdir -p packages/node/bin && cp "$TMPDIR/release.mjs" packages/node/bin/quorate.mjs`;
  writeFileSync(join(folder, "release.mjs"), release);
  writeFileSync(join(folder, "git"), `#!/bin/sh\n${git}\n`, { mode: 0o755 });
  writeFileSync(join(folder, "npm"), `#!/bin/sh\nexit ${npmCode}\n`, { mode: 0o755 });
  vi.stubEnv("PATH", `${folder}${delimiter}${process.env["PATH"] ?? ""}`);
  vi.stubEnv("TMPDIR", folder);
  return folder;
}

test.each([0, 1])(
  "with --release, the other figure of round %d is the release's, and quorate's is not",
  async (round) => {
    const folder = fakeInstallation(0);
    const started = join(folder, "started");
    const figure: Figure = {
      name: "program",
      unit: "",
      better: "more",
      shape: { size: 1, sync: false },
      measure() {
        const detail = existsSync(started) ? "the release" : "this clone";
        rmSync(started, { force: true });
        return Promise.resolve({ value: 1, detail });
      },
    };
    const rival = rivalFor({ release: true }) ?? expect.unreachable();

    const { quorate, other } = await measureBoth(figure, rival, { round, rounds: 2 }, () => join(folder, "data"));

    expect([quorate.detail, other.detail, rival.name]).toEqual(["this clone", "the release", RELEASE]);
  },
);

test.each([0, 1])("clusters that are measured together get their own results in round %d", async (round) => {
  const folder = fakeInstallation(0);
  const figure: Figure = {
    name: "members",
    unit: "",
    better: "more",
    shape: { size: 1, sync: false },
    measureTogether: (clusters) => Promise.resolve(clusters.map((of) => ({ value: of.endpoints.length, detail: "" }))),
  };
  const rival = { name: "two members", kind: "quorate", shape: { size: 2 } } as const;

  const { quorate, other } = await measureBoth(figure, rival, { round, rounds: 2 }, () =>
    mkdtempSync(join(folder, "data-")),
  );

  expect([quorate.value, other.value]).toEqual([1, 2]);
});

test("no other server replaces a release that can't be installed", () => {
  fakeInstallation(1);
  expect(rivalFor({ release: true })).toBeNull();
});

test("without --release, the rival is etcd", () => {
  fakeInstallation(0);
  expect(rivalFor({ release: false })).toMatchObject({ name: "etcd", kind: "etcd" });
});
