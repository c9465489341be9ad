/**
 * `npm run bench:node -- --protocols`: one table for all protocols that the node runs, with the same load, on clusters of three that
 * wait for their disks.
 */

import { setTimeout as pause } from "node:timers/promises";
import { protocolNames } from "@quorate/node";
import { median } from "../bench/median.ts";
import { writeAnywhere } from "./figures.ts";
import { putsOf, warmedUp } from "./rates.ts";
import { Connection } from "./grpc.ts";
import { say } from "./progress.ts";
import { failover } from "./requests.ts";
import { Servers } from "./servers.ts";

/** The measurement of one protocol. */
export type Row = {
  readonly protocol: string;
  /** Puts a second, for each number of `CLIENTS`. */
  readonly puts: readonly number[];
  /** From `kill -9` of the leader to the next write. */
  readonly nextWriteMs: number;
  /** Whether no member takes over, so that an operator had to replace the leader. */
  readonly needsOperator: boolean;
  /** For one put of a client that is alone: all members together. */
  readonly messages: number;
  readonly flushes: number;
};

/** The last one is alone, and shows what a write costs. */
const CLIENTS = [100, 10, 1];
const KILLS = 3;

/** The protocols take turns, so that a machine that becomes slower or faster during the run favours none. */
export async function benchProtocols(
  seconds: number,
  rounds: number,
  folderOf: (kind: "quorate") => string,
): Promise<readonly Row[]> {
  const measured: Row[] = [];
  for (let round = 0; round < rounds; round++) {
    for (const protocol of protocolNames) {
      say(`${protocol}${rounds === 1 ? "" : `, round ${round + 1} of ${rounds}`}`);
      const servers = await Servers.start("quorate", folderOf("quorate"), { size: 3, sync: true, protocol });
      try {
        measured.push(await measure(protocol, servers, seconds));
      } finally {
        await servers.close();
      }
    }
  }
  return protocolNames.map((protocol) => medianOf(measured.filter((row) => row.protocol === protocol)));
}

async function measure(protocol: string, servers: Servers, seconds: number): Promise<Row> {
  const endpoints = await servers.endpointsFromLeader();
  await warmedUp(endpoints);
  const puts: number[] = [];
  let [messages, flushes] = [0, 0];
  for (const clients of CLIENTS) {
    const before = await servers.costs();
    const { perSecond, calls } = await putsOf(endpoints, clients, seconds);
    const after = await servers.costs();
    puts.push(perSecond);
    messages = (after.messages - before.messages) / calls;
    flushes = (after.flushes - before.flushes) / calls;
  }
  const kills: { readonly ms: number; readonly isReplaced: boolean }[] = [];
  for (let kill = 0; kill < KILLS; kill++) kills.push(await nextWrite(servers));
  const nextWriteMs = median(kills.map(({ ms }) => ms));
  return { protocol, puts, nextWriteMs, needsOperator: kills.some((of) => of.isReplaced), messages, flushes };
}

async function nextWrite(servers: Servers): Promise<{ readonly ms: number; readonly isReplaced: boolean }> {
  const leader = await servers.leader();
  const others = servers.endpoints.filter((_, place) => place !== leader);
  await servers.kill(leader);
  const start = performance.now();
  const replaced = replaceLeader(others);
  await writeAnywhere(others);
  const ms = performance.now() - start;
  servers.restart(leader);
  await servers.leader();
  return { ms, isReplaced: await replaced };
}

/** gRPC's FAILED_PRECONDITION: the members replace their leader themselves. */
const REFUSED = "the status 9";

/** An operator who acts at once. Resolves with whether there was need of one. */
async function replaceLeader(endpoints: readonly string[]): Promise<boolean> {
  const { path, request } = failover();
  for (let turn = 0; ; turn++) {
    const connection = new Connection(endpoints[turn % endpoints.length] ?? "");
    try {
      await connection.call(path, request);
      return true;
    } catch (error) {
      if (String(error).includes(REFUSED)) return false;
      // The member has not found the others yet.
      await pause(20);
    } finally {
      connection.close();
    }
  }
}

function medianOf(rows: readonly Row[]): Row {
  const [first] = rows;
  if (first === undefined) throw new Error("No round was measured.");
  const of = (figure: (row: Row) => number): number => median(rows.map(figure));
  return {
    protocol: first.protocol,
    puts: CLIENTS.map((_, at) => of(({ puts }) => puts[at] ?? NaN)),
    nextWriteMs: of(({ nextWriteMs }) => nextWriteMs),
    needsOperator: first.needsOperator,
    messages: of(({ messages }) => messages),
    flushes: of(({ flushes }) => flushes),
  };
}

/** The table, the fewest clients first. */
export function tableOf(rows: readonly Row[]): readonly string[] {
  const first = Math.max(...rows.map(({ protocol }) => protocol.length), "protocol".length);
  const loads = CLIENTS.toReversed().map((clients) => `${clients} client${clients === 1 ? "" : "s"}`);
  const heads = [...loads, "next write", "messages", "flushes"];
  const line = (name: string, cells: readonly string[]): string => {
    return [name.padEnd(first), ...cells.map((cell, at) => cell.padStart(heads[at]?.length ?? 0))].join("  ");
  };
  const whole = (value: number): string => Math.round(value).toLocaleString("en-US");
  const manual = rows.filter(({ needsOperator }) => needsOperator);
  return [
    "Puts a second by the number of clients, the time from kill -9 of the leader to the next",
    "write, and the messages and flushes of all three members for a put that is alone.",
    "",
    line("protocol", heads),
    ...rows.map(({ protocol, puts, nextWriteMs, needsOperator, messages, flushes }) => {
      const next = needsOperator ? "never *" : `${whole(nextWriteMs)} ms`;
      return line(protocol, [...puts.toReversed().map(whole), next, messages.toFixed(1), flushes.toFixed(1)]);
    }),
    ...manual.map(({ protocol, nextWriteMs }) => {
      return `* With ${protocol} no member takes over. ${whole(nextWriteMs)} ms if an operator replaces the leader at once.`;
    }),
  ];
}
