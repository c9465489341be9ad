import { spawnSync } from "node:child_process";
import { once } from "node:events";
import { existsSync, readFileSync } from "node:fs";
import { createServer } from "node:net";
import { fileURLToPath } from "node:url";
import { expect, test } from "vitest";
import { freePorts } from "./free-ports.ts";

const MODULE = fileURLToPath(new URL("free-ports.ts", import.meta.url));
const RANGE = "/proc/sys/net/ipv4/ip_local_port_range";

test("no port is returned twice, even for concurrent requests", async () => {
  const ports = (await Promise.all([1, 40, 3, 40, 63, 1].map(freePorts))).flat();
  expect(new Set(ports).size).toBe(148);
});

test("another process gets other ports, even if nothing listens on these", async () => {
  const own = await freePorts(60);
  // It starts with this process's row.
  const program = `
    Object.defineProperty(process, "pid", { value: ${process.pid} });
    const { freePorts } = await import(${JSON.stringify(MODULE)});
    console.log(JSON.stringify([await freePorts(63), await freePorts(63), await freePorts(63), await freePorts(63)]));`;
  const words = ["--import", import.meta.resolve("tsx"), "--input-type=module", "--eval", program];
  const { stdout, stderr } = spawnSync(process.execPath, words, { encoding: "utf8" });
  expect(stderr).toBe("");
  const others = JSON.parse(stdout).flat();
  expect(others).toHaveLength(252);
  expect(others.filter((port: number) => own.includes(port))).toEqual([]);
});

test("a port in use is skipped", async () => {
  // The next port then begins a row. At the end of one, the ports after it would be another process's.
  await freePorts(63);
  const [before = 0] = await freePorts(1);
  const taken = createServer();
  await once(taken.listen(before + 2, "127.0.0.1"), "listening");
  const ports = await freePorts(3);
  expect(ports).not.toContain(before + 2);
  expect(ports.map((port) => port - (ports[0] ?? 0))).toEqual([0, 1, 2]);
  await new Promise((resolve) => taken.close(resolve));
});

test.skipIf(!existsSync(RANGE))("the system does not assign any of them by itself", async () => {
  const [lowest = 0] = readFileSync(RANGE, "utf8").split("\t").map(Number);
  expect(Math.max(...(await freePorts(63)))).toBeLessThan(lowest);
});

test("more than fit in a row are refused", async () => {
  await expect(freePorts(64)).rejects.toThrow("There are only 63 ports in a row, not 64.");
});
