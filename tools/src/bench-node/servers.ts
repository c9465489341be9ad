/** Starts members of either kind on loopback, with the same timeouts and the same handling of disks. */

import { spawn } from "node:child_process";
import type { ChildProcess } from "node:child_process";
import { readdirSync, readFileSync, rmSync, statSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { freePorts } from "@quorate/node";
import { Connection } from "./grpc.ts";
import { leaderIn, memberIn, status } from "./requests.ts";

export type Kind = "quorate" | "etcd";

/**
 * The number of members, and whether they wait for their disks. Optional: the writes after which a snapshot replaces the log,
 * and the limit of Node's heap in MiB.
 */
export type Shape = {
  readonly size: number;
  readonly sync: boolean;
  readonly snapshotCount?: number;
  readonly heapMiB?: number;
  /** Only for quorate. */
  readonly protocol?: string;
  /** Only for quorate: the file of its command, if it is not that of this clone. */
  readonly binary?: string;
};

/** In MiB: what only the process has, and the parts of files in memory, which the system can drop at any time. */
export type Memory = { readonly own: number; readonly files: number };

type Member = {
  readonly name: string;
  readonly client: number;
  readonly metrics: number;
  readonly args: readonly string[];
  process: ChildProcess | null;
};

/** The unit in which Linux counts processor time, on all machines. */
const TICKS_PER_SECOND = 100;

const BINARY = fileURLToPath(new URL("../../../packages/node/bin/quorate.cjs", import.meta.url));

export class Servers {
  readonly kind: Kind;
  readonly #directory: string;
  readonly #members: readonly Member[];

  private constructor(kind: Kind, directory: string, members: readonly Member[]) {
    this.kind = kind;
    this.#directory = directory;
    this.#members = members;
    process.once("exit", this.#breakOff);
  }

  /** Removes all processes and files if the benchmark is interrupted. */
  readonly #breakOff = (): void => {
    for (const member of this.#members) member.process?.kill("SIGKILL");
    rmSync(this.#directory, { recursive: true, force: true });
  };

  static async start(kind: Kind, directory: string, shape: Shape): Promise<Servers> {
    const { size, sync, snapshotCount = 100_000, heapMiB, protocol, binary = BINARY } = shape;
    const heap = heapMiB === undefined ? [] : [`--max-old-space-size=${heapMiB}`];
    const names = Array.from({ length: size }, (_, at) => `m${at + 1}`);
    const ports = await Promise.all(names.map(() => freePorts(3)));
    const cluster = names.map((name, at) => `${name}=http://127.0.0.1:${ports[at]?.[0] ?? 0}`).join(",");
    const members = names.map((name, at): Member => {
      const [peer = 0, client = 0, metrics = 0] = ports[at] ?? [];
      const flags = Object.entries({
        name,
        "data-dir": join(directory, name),
        "listen-peer-urls": `http://127.0.0.1:${peer}`,
        "initial-advertise-peer-urls": `http://127.0.0.1:${peer}`,
        "listen-client-urls": `http://127.0.0.1:${client}`,
        "advertise-client-urls": `http://127.0.0.1:${client}`,
        "listen-metrics-urls": `http://127.0.0.1:${metrics}`,
        "initial-cluster": cluster,
        "initial-cluster-state": "new",
        "initial-cluster-token": kind,
        "heartbeat-interval": "100",
        "election-timeout": "1000",
        "log-level": "error",
        "snapshot-count": `${snapshotCount}`,
        "quota-backend-bytes": `${8 * 1024 ** 3}`,
      }).flatMap(([flag, value]) => [`--${flag}`, value]);
      if (!sync) flags.push("--unsafe-no-fsync");
      if (protocol !== undefined) flags.push("--protocol", protocol);
      return {
        name,
        client,
        metrics,
        args: kind === "quorate" ? [...heap, binary, "serve", ...flags] : flags,
        process: null,
      };
    });
    const servers = new Servers(kind, directory, members);
    for (const member of members) servers.#spawn(member);
    await servers.leader();
    return servers;
  }

  get endpoints(): readonly string[] {
    return this.#members.map(({ client }) => `127.0.0.1:${client}`);
  }

  /** The number of members that have ended without being killed here. */
  get endedCount(): number {
    return this.#members.filter(({ process: child }) => child !== null && hasEnded(child)).length;
  }

  /** The position of the leader, once all running members agree on it. */
  async leader(): Promise<number> {
    const end = performance.now() + 120_000;
    while (performance.now() < end) {
      const answers = await Promise.all(this.#members.map((member) => this.#ask(member)));
      const known = answers.filter((answer) => answer !== null);
      const [first] = known;
      const isOne = first !== undefined && first.leader !== "0" && known.every(({ leader }) => leader === first.leader);
      const place = answers.findIndex((answer) => answer?.self === first?.leader);
      if (isOne && place !== -1 && known.length === this.#members.filter((member) => member.process !== null).length)
        return place;
      await new Promise((resolve) => setTimeout(resolve, 5));
    }
    throw new Error(`The members of ${this.kind} have agreed on no leader in two minutes.`);
  }

  /** The endpoints, the leader's first, so that a client with a single connection always reaches the leader directly. */
  async endpointsFromLeader(): Promise<readonly string[]> {
    const place = await this.leader();
    return [...this.endpoints.slice(place), ...this.endpoints.slice(0, place)];
  }

  async kill(place: number, signal: NodeJS.Signals = "SIGKILL"): Promise<void> {
    const member = this.#members[place];
    if (member?.process === null || member?.process === undefined) return;
    const child = member.process;
    const ended = hasEnded(child) ? null : new Promise((resolve) => child.once("exit", resolve));
    child.kill(signal);
    await ended;
    member.process = null;
  }

  restart(place: number): void {
    const member = this.#members[place];
    if (member !== undefined) this.#spawn(member);
  }

  /** The size of a member's files, in bytes. */
  diskBytes(place: number): number {
    const directory = join(this.#directory, this.#members[place]?.name ?? "");
    const files = readdirSync(directory, { recursive: true, withFileTypes: true }).filter((entry) => entry.isFile());
    return files.reduce((sum, { parentPath, name }) => sum + statSync(join(parentPath, name)).size, 0);
  }

  /** A member's processor time since its start, in seconds. */
  processorSeconds(place: number): number {
    const child = this.#members[place]?.process;
    if (child?.pid === undefined) return 0;
    if (hasEnded(child))
      throw new Error(
        `A member of ${this.kind} exited (${child.exitCode ?? child.signalCode}), so its processor time is unknown.`,
      );
    // The process's name comes first. It may contain spaces, and ends with a bracket. The state and ten more fields precede
    // these two.
    const [, rest = ""] = readFileSync(`/proc/${child.pid}/stat`, "utf8").split(") ");
    const [user, system] = rest.split(" ").slice(11, 13);
    return (Number(user) + Number(system)) / TICKS_PER_SECOND;
  }

  /** The longest turn of a member's event loop since the last call. Null for etcd. */
  async longestTurnMs(place: number): Promise<number | null> {
    if (this.kind === "etcd") return null;
    return (await this.metric(place, "quorate_longest_turn_seconds")) * 1_000;
  }

  async metric(place: number, name: string): Promise<number> {
    return sumIn(await this.#metrics(place), name);
  }

  /** The messages between quorate's members since their start, and the flushes of their journals. */
  async costs(): Promise<{ readonly messages: number; readonly flushes: number }> {
    const texts = await Promise.all(this.#members.map((_, place) => this.#metrics(place)));
    const all = texts.join("\n");
    return {
      messages: sumIn(all, "quorate_peer_sent_messages_total"),
      flushes: sumIn(all, "etcd_disk_wal_fsync_duration_seconds_count"),
    };
  }

  async #metrics(place: number): Promise<string> {
    const response = await fetch(`http://127.0.0.1:${this.#members[place]?.metrics ?? 0}/metrics`);
    return await response.text();
  }

  /** Resident memory of all members, in bytes. */
  memory(): readonly number[] {
    return this.#members.flatMap((member) => {
      if (member.process?.pid === undefined) return [];
      const text = readFileSync(`/proc/${member.process.pid}/status`, "utf8");
      return [Number(/VmRSS:\s+(\d+) kB/.exec(text)?.[1] ?? 0) * 1024];
    });
  }

  /** Null for a member that does not run. */
  memoryOf(place: number): Memory | null {
    const child = this.#members[place]?.process ?? null;
    if (child === null || hasEnded(child)) return null;
    const text = readFileSync(`/proc/${child.pid}/status`, "utf8");
    const [own = 0, files = 0] = [/RssAnon:\s+(\d+)/, /RssFile:\s+(\d+)/].map((line) =>
      Number(line.exec(text)?.[1] ?? 0),
    );
    return { own: own / 1024, files: files / 1024 };
  }

  async close(): Promise<void> {
    await Promise.all(this.#members.map((_, place) => this.kill(place)));
    process.off("exit", this.#breakOff);
    rmSync(this.#directory, { recursive: true, force: true });
  }

  #spawn(member: Member): void {
    const command = this.kind === "quorate" ? process.execPath : "etcd";
    // Node would read these certificates at each start, though no member has TLS here.
    const env = { ...process.env, NODE_EXTRA_CA_CERTS: undefined };
    const child = spawn(command, member.args, { stdio: "ignore", env });
    member.process = child;
  }

  async #ask({ client, process: child }: Member): Promise<{ readonly leader: string; readonly self: string } | null> {
    if (child === null) return null;
    const connection = new Connection(`127.0.0.1:${client}`);
    try {
      const { path, request } = status();
      const response = await connection.call(path, request);
      return { leader: leaderIn(response), self: memberIn(response) };
    } catch {
      // It does not serve yet, or not any more.
      return null;
    } finally {
      connection.close();
    }
  }
}

function hasEnded({ exitCode, signalCode }: ChildProcess): boolean {
  return exitCode !== null || signalCode !== null;
}

/** The sum of a metric's values, whatever their labels. */
function sumIn(metrics: string, name: string): number {
  const lines = metrics.split("\n").filter((line) => line.startsWith(`${name}{`) || line.startsWith(`${name} `));
  return lines.reduce((sum, line) => sum + Number(line.slice(line.lastIndexOf(" "))), 0);
}
