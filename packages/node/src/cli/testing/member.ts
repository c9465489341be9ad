/** A member started by `quorate serve` in a test's folder. */

import * as z from "zod";
import { freePorts } from "../../free-ports.ts";
import type { Running } from "./workplace.ts";

export type Serving = {
  readonly clients: readonly string[];
  readonly metrics: readonly string[];
  readonly memberId: string;
};

const serving: z.ZodType<Serving> = z.object({
  msg: z.literal("serving"),
  clients: z.array(z.string()),
  metrics: z.array(z.string()),
  memberId: z.string(),
});

/** The flags for a command whose members all run. On a busy machine, the usual timeouts may be too short. */
export const PATIENT: readonly string[] = ["--dial-timeout", "60s", "--command-timeout", "60s"];

/** The arguments for a single member, whose client and metrics ports the system chooses. */
export async function words(name: string, ...more: readonly string[]): Promise<readonly string[]> {
  const [peer = 0] = await freePorts(1);
  const urls = ["--listen-peer-urls", `http://127.0.0.1:${peer}`, "--listen-client-urls", "http://127.0.0.1:0"];
  return ["serve", "--name", name, "--data-dir", name, ...urls, ...more];
}

/** Waits until the member serves, and returns its addresses. */
export async function served(running: Running): Promise<Serving> {
  const [line = ""] = await running.says(/^\{.*"msg":"serving"\}$/m);
  return serving.parse(JSON.parse(line));
}
