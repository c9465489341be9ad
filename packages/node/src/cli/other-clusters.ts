/** Finds endpoints that belong to another cluster, without waiting for those that can't be reached. */

import { UserError } from "../exit.ts";
import { MemberClient } from "./client.ts";
import type { Connection } from "./client.ts";
import { memberStatus } from "./messages.ts";

export type EndpointCluster = { readonly endpoint: string; readonly clusterId: string };

/** Runs `work`, and asks each of several endpoints for its cluster. An endpoint without a connection by the end is left out. */
export async function withClusters<T>(
  connection: Connection,
  work: () => Promise<T>,
): Promise<readonly [T, readonly EndpointCluster[]]> {
  const clients: MemberClient[] = [];
  const answers = new Map<string, Promise<readonly EndpointCluster[]>>();
  const endpoints = connection.endpoints.length > 1 ? connection.endpoints : [];
  const connect = async (endpoint: string): Promise<void> => {
    const client = new MemberClient(endpoint, connection);
    clients.push(client);
    await client.connect();
    answers.set(endpoint, clusterOf(client));
  };
  void Promise.allSettled(endpoints.map(connect));
  try {
    const result = await work();
    const found = await Promise.all([...new Set(endpoints)].map(async (one) => (await answers.get(one)) ?? []));
    return [result, found.flat()];
  } finally {
    for (const client of clients) client.close();
  }
}

async function clusterOf(client: MemberClient): Promise<readonly EndpointCluster[]> {
  try {
    const { header } = await client.call(memberStatus());
    return [{ endpoint: client.endpoint, clusterId: header.cluster_id }];
  } catch (error) {
    if (error instanceof UserError) return [];
    throw error;
  }
}
