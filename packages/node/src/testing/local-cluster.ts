/** Clusters of real nodes in a test's process: real disks in a temporary directory, real sockets on loopback. */

import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { NodeOptions } from "../config/options.ts";
import { freePorts } from "../free-ports.ts";
import { checkRecordings } from "./check-recordings.ts";
import { startNode } from "../node.ts";
import type { RunningNode, Telemetry } from "../node.ts";
import { MemberError } from "../server/backend.ts";
import type { MemberFault } from "../server/backend.ts";
import { put } from "../store/testing/requests.ts";
import type { MemberId, StoreCommand } from "../store/types.ts";

/** etcd's defaults. All members of a cluster share one thread here, and the times must be long enough for a busy machine. */
const HEARTBEAT_MS = 100;
const ELECTION_MS = 1_000;

/** For tests that need the same leader throughout. On a busy machine the process can stand still for a second, and a leader then steps down. */
export const STEADY: Partial<NodeOptions> = { electionMs: 6_000 };

/** How a request ends if the leader changes, and how often it is made then. */
const BY_ELECTION: readonly MemberFault[] = ["noLeader", "leaderChanged", "timeout"];
const TRIES_MAX = 5;

export type Ports = { readonly peer: number; readonly client: number };

export class LocalCluster {
  readonly directory: string = mkdtempSync(join(tmpdir(), "quorate-test-"));
  readonly #options = new Map<string, NodeOptions>();
  readonly #nodes = new Map<string, RunningNode>();
  /** The nodes' log lines, for failing tests. */
  readonly log: string[] = [];
  /** Called for each command that a member has applied, before its client gets the answer. */
  onApplied: (name: string, command: StoreCommand) => void = () => undefined;

  /** Starts a cluster of members m1, m2, ..., after `prepare` for each. */
  static async start(
    size: number,
    change: Partial<NodeOptions> = {},
    prepare: (options: NodeOptions) => Promise<void> = () => Promise.resolve(),
  ): Promise<LocalCluster> {
    const cluster = await LocalCluster.plan(size, change);
    for (const options of cluster.#options.values()) await prepare(options);
    await Promise.all([...cluster.#options.keys()].map((name) => cluster.run(name)));
    return cluster;
  }

  /** The same cluster, of which no member runs yet. */
  static async plan(size: number, change: Partial<NodeOptions> = {}): Promise<LocalCluster> {
    const cluster = new LocalCluster();
    const ports = await portsOf(size);
    const initial = ports.map(({ peer }, at) => ({ name: `m${at + 1}`, peerUrls: [urlOf(peer, change)] }));
    for (const [at, { name }] of initial.entries()) {
      const { peer, client } = ports[at] ?? NO_PORTS;
      const urls = { listenPeerUrls: [urlOf(peer, change)], advertisePeerUrls: [urlOf(peer, change)] };
      const options = { ...cluster.defaults(name, { peer, client }), initialCluster: initial, ...urls, ...change };
      cluster.#options.set(name, options);
    }
    return cluster;
  }

  defaults(name: string, { peer, client }: Ports): NodeOptions {
    return {
      name,
      dataDir: join(this.directory, name),
      protocol: "raft",
      listenPeerUrls: [urlOf(peer)],
      listenClientUrls: [urlOf(client)],
      listenMetricsUrls: [],
      advertisePeerUrls: [urlOf(peer)],
      advertiseClientUrls: [urlOf(client)],
      initialCluster: [],
      initialClusterState: "new",
      token: "test",
      heartbeatMs: HEARTBEAT_MS,
      electionMs: ELECTION_MS,
      snapshotCount: 100_000,
      maxRequestBytes: 1.5 * 1024 * 1024,
      maxTxnOps: 128,
      maxConcurrentStreams: 1_000,
      quotaBytes: 2 * 1024 ** 3,
      autoCompaction: null,
      preVote: true,
      strictReconfiguration: true,
      clientTls: null,
      peerTls: null,
      autoTls: false,
      recordingFile: join(this.directory, `${name}.ndjson`),
      sync: false,
      logLevel: "info",
      logOutputs: [],
      metrics: "basic",
    };
  }

  /** Starts or restarts a member. */
  async run(name: string, change: Partial<NodeOptions> = {}): Promise<RunningNode> {
    const options = { ...this.optionsOf(name), ...change };
    this.#options.set(name, options);
    const node = await startNode(options, this.#telemetry(name));
    this.#nodes.set(name, node);
    return node;
  }

  /** The options of a joining member, for `run`. */
  async prepare(name: string): Promise<NodeOptions> {
    const [{ peer, client } = NO_PORTS] = await portsOf(1);
    const others = [...this.#options.values()].flatMap(({ initialCluster }) => initialCluster);
    const known = new Map(others.map((member) => [member.name, member]));
    known.set(name, { name, peerUrls: [urlOf(peer)] });
    const options: NodeOptions = {
      ...this.defaults(name, { peer, client }),
      initialCluster: [...known.values()],
      initialClusterState: "existing",
    };
    this.#options.set(name, options);
    return options;
  }

  async stop(name: string): Promise<void> {
    await this.node(name).stop();
    this.#nodes.delete(name);
  }

  /** Removes a member that has stopped by itself from the running ones. */
  forget(name: string): void {
    this.#nodes.delete(name);
  }

  optionsOf(name: string): NodeOptions {
    const options = this.#options.get(name);
    if (options === undefined) throw new Error(`There is no ${name} in this test.`);
    return options;
  }

  node(name: string): RunningNode {
    const node = this.#nodes.get(name);
    if (node === undefined) throw new Error(`${name} does not run.`);
    return node;
  }

  get names(): readonly string[] {
    return [...this.#nodes.keys()];
  }

  endpoint(name: string): string {
    return `127.0.0.1:${this.node(name).clientAddresses[0]?.port ?? 0}`;
  }

  get endpoints(): string {
    return this.names.map((name) => this.endpoint(name)).join(",");
  }

  /** The name of the leader, once all running members agree on one. */
  async leader(): Promise<string> {
    let found = "";
    await this.until("one leader", () => {
      const leaders = new Set([...this.#nodes.values()].map(({ member }) => member.leader));
      const [leader] = leaders;
      if (leaders.size !== 1 || leader === undefined || leader === null) return false;
      found = this.names.find((name) => this.node(name).member.memberId === leader) ?? "";
      return found !== "";
    });
    return found;
  }

  /** Waits until `isSo` is true. If that takes too long, the error contains the nodes' log. */
  async until(what: string, isSo: () => boolean): Promise<void> {
    const end = performance.now() + 120_000;
    while (!isSo()) {
      if (performance.now() > end) throw new Error(`Not so in time: ${what}.\n${this.log.slice(-60).join("\n")}`);
      await new Promise((resolve) => setTimeout(resolve, 10));
    }
  }

  /** The same for an asynchronous check, which may also fail. */
  async eventually(what: string, isSo: () => Promise<boolean>): Promise<void> {
    const end = performance.now() + 120_000;
    while (!(await isSo().catch(() => false))) {
      if (performance.now() > end) throw new Error(`Not so in time: ${what}.\n${this.log.slice(-60).join("\n")}`);
      await new Promise((resolve) => setTimeout(resolve, 10));
    }
  }

  /** Writes a key through a member. On a busy machine, an election may come in between; then the write is repeated. */
  async write(name: string, key: string, value: string): Promise<void> {
    await this.eventually(`${name} has written ${key}`, async () => {
      return (await this.node(name).member.propose(put(key, value))).ok;
    });
  }

  /** Adds the prepared member `added` by a request to `name`. Only a request that an election has ended is repeated. */
  async add(name: string, added: string, role: "learner" | "voter" = "learner"): Promise<void> {
    const { advertisePeerUrls } = this.optionsOf(added);
    for (let tries = 1; ; tries++) {
      try {
        const result = await this.node(name).member.addMember(advertisePeerUrls, role === "learner");
        // An earlier request may have been carried out without an answer.
        if (result.ok || (tries > 1 && result.error === "peerUrlExists")) return;
        throw new Error(`${added} was not added: ${result.error}.`);
      } catch (error) {
        if (tries === TRIES_MAX || !(error instanceof MemberError && BY_ELECTION.includes(error.fault))) throw error;
      }
    }
  }

  /** Removes a member by a request to `name`. The leader refuses that until it has heard from enough others. */
  async remove(name: string, id: MemberId): Promise<void> {
    await this.eventually(`${id} is removed`, async () => {
      const result = await this.node(name).member.removeMember(id);
      // An earlier request may have been carried out without an answer.
      return result.ok || result.error === "memberNotFound";
    });
  }

  /** Stops all nodes, and checks their recordings against core and the properties of their protocol. */
  async close(): Promise<void> {
    // All at the same time, so that no leader waits for a successor.
    await Promise.all([...this.#nodes.values()].map((node) => node.stop()));
    try {
      await checkRecordings([...this.#options.values()].flatMap(({ recordingFile }) => recordingFile ?? []));
    } finally {
      rmSync(this.directory, { recursive: true, force: true });
    }
  }

  #telemetry(name: string): Telemetry {
    const say =
      (level: string) =>
      (details: object, message: string): void => {
        this.log.push(`${name} ${level} ${message} ${JSON.stringify(details)}`);
      };
    const note = (...words: readonly unknown[]): void => {
      this.log.push([name, ...words].map(String).join(" "));
    };
    return {
      log: { debug: () => undefined, info: say("info"), warn: say("warn") },
      member: {
        onLeader: (leader, term) => {
          note("leader", leader, "term", term);
        },
        onApplied: (_index, command) => {
          this.onApplied(name, command);
        },
        onProposal: () => undefined,
        onSlowApply: (command, ms) => {
          note("applied", command.type, "in", ms);
        },
        onApplyFailed: (index, command, error) => {
          note("could not apply", command.type, "at", index, error);
        },
        onReadFailed: () => undefined,
        onFlush: () => undefined,
        onPause: (ms) => {
          note("paused", ms);
        },
        onHung: (isHung) => {
          note("hung", isHung);
        },
        onStrange: (what) => {
          note(what);
        },
        onSetback: (what, error) => {
          note(what, error);
        },
      },
      api: { onCall: () => undefined, onReceived: () => undefined, onSent: () => undefined },
    };
  }
}

function urlOf(port: number, { peerTls = null }: Partial<NodeOptions> = {}): string {
  return `${peerTls === null ? "http" : "https"}://127.0.0.1:${port}`;
}

const NO_PORTS: Ports = { peer: 0, client: 0 };

/** The ports of so many members. */
async function portsOf(size: number): Promise<readonly Ports[]> {
  const ports = await freePorts(2 * size);
  return Array.from({ length: size }, (_, at) => ({ peer: ports[2 * at] ?? 0, client: ports[2 * at + 1] ?? 0 }));
}
