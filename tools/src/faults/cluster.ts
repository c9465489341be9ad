/** The members of a cluster as processes, which the harness starts, stops, kills and pauses. */

import { existsSync, mkdirSync, rmSync } from "node:fs";
import { join } from "node:path";
import { freePorts } from "@quorate/node";
import type { NodeOptions } from "@quorate/node";
import { EtcdClient } from "./client.ts";
import { MemberProcess, textOf } from "./member-process.ts";
import type { Ending } from "./member-process.ts";
import { Network } from "./network.ts";

/**
 * Ports: `gate` is where other members connect, `peer` is where the member listens behind that gate, and `client` is for
 * clients.
 */
type Ports = { readonly gate: number; readonly peer: number; readonly client: number };

export type ClusterOptions = {
  readonly directory: string;
  readonly size: number;
  readonly protocol: string;
  readonly snapshotCount: number;
  /** By default half of the node's usual times, so that a run has more elections. */
  readonly timing?: Pick<NodeOptions, "heartbeatMs" | "electionMs">;
  /** Whether members record their steps. Default: true. */
  readonly records?: boolean;
  /** The program that members run. */
  readonly program: string;
  /** Additional environment variables of a member. */
  readonly environmentOf: (name: string, data: string) => Readonly<Record<string, string>>;
  /** Called when a member does something that it must never do, whatever the faults. */
  readonly onComplaint: (text: string) => void;
};

/** A data directory other than the member's own. */
export type OtherDisk = {
  /** The directory, as the member sees it. */
  readonly directory: string;
  /** The beginning of a command line that runs a command where this directory exists. */
  readonly prefix: readonly string[];
};

type Member = { options: NodeOptions; readonly ports: Ports; process: MemberProcess | null; disk: OtherDisk | null };

const TIMING = { heartbeatMs: 50, electionMs: 500 };

export class Cluster {
  readonly #options: ClusterOptions;
  readonly #members = new Map<string, Member>();
  /** The member at each place. */
  readonly #places: string[] = [];
  readonly #names = new Map<string, string>();
  readonly #everyName = new Set<string>();
  readonly network: Network = new Network(this.#names);

  private constructor(options: ClusterOptions) {
    this.#options = options;
  }

  static async start(options: ClusterOptions): Promise<Cluster> {
    const cluster = new Cluster(options);
    const ports = await Promise.all(Array.from({ length: options.size }, portsOfMember));
    const initialCluster = ports.map(({ gate }, at) => ({ name: `m${at + 1}`, peerUrls: [urlOf(gate)] }));
    for (const [at, { name }] of initialCluster.entries()) {
      const of = ports[at];
      if (of !== undefined) await cluster.#prepare(name, of, { initialCluster, initialClusterState: "new" });
      cluster.#places.push(name);
    }
    await Promise.all(cluster.names.map((name) => cluster.start(name)));
    return cluster;
  }

  get protocol(): string {
    return this.#options.protocol;
  }

  /** All members, including one that is just joining or leaving. */
  get names(): readonly string[] {
    return [...this.#members.keys()];
  }

  get running(): readonly string[] {
    return this.names.filter((name) => this.isRunning(name));
  }

  isRunning(name: string): boolean {
    const { process: child } = this.#member(name);
    return child !== null && !child.isPaused;
  }

  has(name: string): boolean {
    return this.#members.has(name);
  }

  at(place: number): string {
    const name = this.#places[place];
    if (name === undefined) throw new RangeError(`There are ${this.#places.length} places, and none ${place}.`);
    return name;
  }

  endpoint(name: string): string {
    return `127.0.0.1:${this.#member(name).ports.client}`;
  }

  nameOf(memberId: string): string | null {
    return this.#names.get(memberId) ?? null;
  }

  dataDirectory(name: string): string {
    return join(this.#options.directory, name);
  }

  dataFile(name: string): string {
    return join(this.dataDirectory(name), "data.mdb");
  }

  /** The recordings of all members, including former ones. */
  get recordingFiles(): readonly string[] {
    return [...this.#everyName].map((name) => this.#recordingFile(name)).filter((file) => existsSync(file));
  }

  process(name: string): MemberProcess | null {
    return this.#member(name).process;
  }

  /** Moves a member's data directory, from its next start on; null moves it back. */
  moveTo(name: string, disk: OtherDisk | null): void {
    const member = this.#member(name);
    member.disk = disk;
    member.options = { ...member.options, dataDir: disk?.directory ?? this.dataDirectory(name) };
  }

  /** Prepares a new member, and returns its name and its peer URL. */
  async prepareJoining(): Promise<{ readonly name: string; readonly url: string }> {
    const name = `m${this.#everyName.size + 1}`;
    const ports = await portsOfMember();
    const initialCluster = [...this.#list, { name, peerUrls: [urlOf(ports.gate)] }];
    await this.#prepare(name, ports, { initialCluster, initialClusterState: "existing" });
    return { name, url: urlOf(ports.gate) };
  }

  /** If all others that a member's flags name were replaced, gives it flags that name those of today. Only its data knew them. */
  updateFlags(name: string): void {
    const member = this.#member(name);
    if (member.options.initialCluster.some((other) => other.name !== name && this.has(other.name))) return;
    member.options = { ...member.options, initialCluster: this.#list, initialClusterState: "existing" };
  }

  /** Removes `old` for ever, and puts `successor` in its place. */
  replace(old: string, successor: string): void {
    this.#places[this.#places.indexOf(old)] = successor;
    this.#members.delete(old);
    rmSync(this.dataDirectory(old), { recursive: true, force: true });
  }

  /**
   * Resolves when the member serves.
   *
   * @throws EndedError (by rejection) if it exits before
   */
  async start(name: string): Promise<void> {
    const member = this.#member(name);
    const child = new MemberProcess({
      node: member.options,
      program: this.#options.program,
      prefix: member.disk?.prefix ?? [],
      environment: this.#options.environmentOf(name, this.dataDirectory(name)),
      logFile: join(this.#options.directory, `${name}.log`),
      onUp: (memberId) => this.#names.set(memberId, name),
      onOwnEnd: (ending) => {
        this.#options.onComplaint(`${name} has ended by itself ${textOf(ending)}`);
      },
    });
    member.process = child;
    void child.ended.then(() => {
      if (member.process === child) member.process = null;
    });
    await child.serving;
  }

  async kill(name: string): Promise<void> {
    await this.process(name)?.kill();
  }

  /** Stops a member as an operator does. */
  async terminate(name: string): Promise<void> {
    const ending: Ending | undefined = await this.process(name)?.terminate();
    if (ending === undefined || ending.code === 0) return;
    this.#options.onComplaint(`${name} was told to stop, and ended ${textOf(ending)}`);
  }

  /** Stops all members normally, so that their recordings are complete. */
  async stop(): Promise<void> {
    await Promise.all(this.names.map((name) => this.terminate(name)));
  }

  async close(): Promise<void> {
    await Promise.all(this.names.map((name) => this.kill(name)));
    this.network.close();
  }

  /** Asks one member, with a new client. */
  async ask<T>(name: string, what: (client: EtcdClient) => Promise<T>, timeoutMs = 5_000): Promise<T> {
    const client = new EtcdClient(this.endpoint(name), timeoutMs);
    try {
      return await what(client);
    } finally {
      client.close();
    }
  }

  get #list(): NodeOptions["initialCluster"] {
    return [...this.#members.values()].map(({ options }) => ({
      name: options.name,
      peerUrls: options.advertisePeerUrls,
    }));
  }

  #recordingFile(name: string): string {
    return join(this.#options.directory, `${name}.ndjson`);
  }

  async #prepare(
    name: string,
    ports: Ports,
    change: Pick<NodeOptions, "initialCluster" | "initialClusterState">,
  ): Promise<void> {
    const dataDir = this.dataDirectory(name);
    mkdirSync(dataDir, { recursive: true });
    const options: NodeOptions = {
      name,
      dataDir,
      protocol: this.#options.protocol,
      listenPeerUrls: [urlOf(ports.peer)],
      listenClientUrls: [urlOf(ports.client)],
      listenMetricsUrls: [],
      advertisePeerUrls: [urlOf(ports.gate)],
      advertiseClientUrls: [urlOf(ports.client)],
      ...change,
      token: "faults",
      ...(this.#options.timing ?? TIMING),
      snapshotCount: this.#options.snapshotCount,
      maxRequestBytes: 1.5 * 1024 * 1024,
      maxTxnOps: 128,
      maxConcurrentStreams: 10_000,
      progressNotifyMs: 100,
      maxSessions: 10_000,
      maxSessionBytes: 128 * 1024 * 1024,
      quotaBytes: 2 * 1024 ** 3,
      autoCompaction: null,
      preVote: true,
      strictReconfiguration: true,
      clientTls: null,
      peerTls: null,
      autoTls: false,
      recordingFile: this.#options.records === false ? null : this.#recordingFile(name),
      sync: true,
      logLevel: "info",
      logOutputs: [],
      metrics: "basic",
    };
    this.#members.set(name, { options, ports, process: null, disk: null });
    this.#everyName.add(name);
    await this.network.open(ports.gate, name, ports.peer);
  }

  #member(name: string): Member {
    const member = this.#members.get(name);
    if (member === undefined) throw new Error(`There is no member ${name}.`);
    return member;
  }
}

function urlOf(port: number): string {
  return `http://127.0.0.1:${port}`;
}

async function portsOfMember(): Promise<Ports> {
  const [gate = 0, peer = 0, client = 0] = await freePorts(3);
  return { gate, peer, client };
}
