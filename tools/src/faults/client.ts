/** A minimal client of etcd's API: each call goes to one member, once, with a deadline. */

import { Client, credentials, Metadata } from "@grpc/grpc-js";
import type { ClientDuplexStream, MethodDefinition, ServiceDefinition } from "@grpc/grpc-js";
import { loadDefinition } from "@quorate/node";
import { z } from "zod";
import { decodeValue, encodeValue } from "./values.ts";

const definition = loadDefinition();

/** The API's 64-bit numbers arrive as decimal strings. */
const long = z.string().transform(Number);
const header = z.object({ revision: long });
const kv = z
  .object({ key: z.instanceof(Buffer), value: z.instanceof(Buffer), mod_revision: long })
  .transform((of): Version => ({
    key: of.key.toString(),
    value: decodeValue(of.value),
    revision: of.mod_revision,
  }));
const putResponse = z.object({ header });
const rangeResponse = z.object({ header, kvs: z.array(kv) });
const deleteResponse = z.object({ header, deleted: long });
const txnResponse = z.object({
  header,
  succeeded: z.boolean(),
  responses: z.array(z.object({ response_range: z.object({ kvs: z.array(kv) }).nullish() })),
});
const leaseResponse = z.object({ ID: z.string(), TTL: long });
const hashResponse = z.object({ hash: z.number(), compact_revision: long });
const sessionResponse = z.object({ client_id: z.string() });
const watchResponse = z.object({
  header,
  created: z.boolean(),
  canceled: z.boolean(),
  compact_revision: long,
  cancel_reason: z.string(),
  events: z.array(z.object({ type: z.enum(["PUT", "DELETE"]), kv })),
});

/** A key's value and the revision of its last change. */
export type Version = { readonly key: string; readonly value: string; readonly revision: number };

/** A change in an event. The value is null for a deletion. */
export type Seen = { readonly revision: number; readonly key: string; readonly value: string | null };

export type WatchResponse = {
  /** Why the member has ended the watch, or null. `compacted` is the revision up to which events are gone. */
  readonly ended: { readonly reason: string; readonly compacted: number } | null;
  readonly events: readonly Seen[];
  /** The revision up to which the watcher has all events now, as the member says; 0 if the response does not say. */
  readonly progress: number;
};

export type Watch = {
  stop(): void;
  /** Asks up to which revision the watcher has all events. */
  askProgress(): void;
  /** Takes nothing from the connection any more, until `resume`. */
  pause(): void;
  resume(): void;
};

export type Read = { readonly value: string | null; readonly revision: number | null };

/** Keys to read: a single one, or all that begin with a prefix, which ends with a slash. */
export type Keys = { readonly type: "key" | "prefix"; readonly name: string };

/** One request of a session: see `quorate.proto`. */
export type Numbered = { readonly session: string; readonly sequence: number };

export type Condition = { readonly key: string; readonly value: string | null };
export type Request =
  | { readonly type: "put"; readonly key: string; readonly value: string; readonly lease?: string }
  | { readonly type: "get"; readonly key: string }
  | { readonly type: "delete"; readonly keys: Keys }
  /** A transaction within the transaction. */
  | { readonly type: "all"; readonly requests: readonly Request[] };

export class EtcdClient {
  readonly #client: Client;
  readonly #timeoutMs: number;

  constructor(endpoint: string, timeoutMs: number) {
    // No retries and no waiting: the harness records the result of a single call.
    this.#client = new Client(endpoint, credentials.createInsecure(), {
      "grpc.enable_retries": 0,
      "grpc.initial_reconnect_backoff_ms": 50,
      "grpc.max_reconnect_backoff_ms": 200,
      "grpc.max_receive_message_length": -1,
    });
    this.#timeoutMs = timeoutMs;
  }

  async get(key: string): Promise<Read> {
    const [found] = await this.range({ type: "key", name: key });
    return found === undefined ? { value: null, revision: null } : { value: found.value, revision: found.revision };
  }

  /** Reads keys in their order: the latest versions, or those at an earlier revision. */
  async range(keys: Keys, revision = 0, isSerializable = false): Promise<readonly Version[]> {
    return (await this.list(keys, revision, isSerializable)).found;
  }

  /** As `range`, with the latest revision of the store that was read. */
  async list(
    keys: Keys,
    revision: number,
    isSerializable = false,
  ): Promise<{ readonly found: readonly Version[]; readonly latest: number }> {
    const request = { ...rangeOf(keys), revision: `${revision}`, serializable: isSerializable };
    const { kvs, header: of } = rangeResponse.parse(await this.#call("KV", "Range", request));
    return { found: kvs, latest: of.revision };
  }

  async put(key: string, value: string, lease = "0"): Promise<number> {
    const request = { key: Buffer.from(key), value: encodeValue(value), lease };
    return putResponse.parse(await this.#call("KV", "Put", request)).header.revision;
  }

  /** Puts all of these, as a request of a session. */
  async putOnce(puts: readonly Condition[], { session, sequence }: Numbered): Promise<number> {
    const metadata = new Metadata();
    metadata.set("quorate-client-id", session);
    metadata.set("quorate-sequence", `${sequence}`);
    const success = puts.map(({ key, value }) => requestOf({ type: "put", key, value: value ?? "" }));
    const answer = await this.#call("KV", "Txn", { compare: [], success, failure: [] }, metadata);
    return txnResponse.parse(answer).header.revision;
  }

  async delete(keys: Keys): Promise<{ readonly deleted: number; readonly revision: number }> {
    const { deleted, header: of } = deleteResponse.parse(await this.#call("KV", "DeleteRange", rangeOf(keys)));
    return { deleted, revision: of.revision };
  }

  /**
   * Carries out the requests if all keys have these values; null means that the key does not exist. `found` contains what the
   * reads among the requests have found, nested ones aside.
   */
  async transact(
    conditions: readonly Condition[],
    requests: readonly Request[],
  ): Promise<{ readonly succeeded: boolean; readonly revision: number; readonly found: readonly Version[] }> {
    const compare = conditions.map(({ key, value }) =>
      value === null
        ? { result: "EQUAL", target: "VERSION", key: Buffer.from(key), version: "0" }
        : { result: "EQUAL", target: "VALUE", key: Buffer.from(key), value: encodeValue(value) },
    );
    const request = { compare, success: requests.map(requestOf), failure: [] };
    const { succeeded, header: of, responses } = txnResponse.parse(await this.#call("KV", "Txn", request));
    return { succeeded, revision: of.revision, found: responses.flatMap((one) => one.response_range?.kvs ?? []) };
  }

  async openSession(): Promise<string> {
    return sessionResponse.parse(await this.#call("Sessions", "Open", {})).client_id;
  }

  async grant(ttl: number): Promise<string> {
    return leaseResponse.parse(await this.#call("Lease", "LeaseGrant", { TTL: `${ttl}`, ID: "0" })).ID;
  }

  async revoke(id: string): Promise<void> {
    await this.#call("Lease", "LeaseRevoke", { ID: id });
  }

  /** Renews the lease. Resolves with its new time to live in seconds, or 0 if it has ended. */
  keepAlive(id: string): Promise<number> {
    return new Promise((resolve, reject) => {
      const stream = this.#stream("Lease", "LeaseKeepAlive");
      stream.on("data", (response: unknown) => {
        resolve(leaseResponse.parse(response).TTL);
        stream.end();
      });
      stream.on("error", reject);
      stream.on("end", () => {
        reject(new Error("The stream has ended without an answer."));
      });
      stream.write({ ID: id });
    });
  }

  /** Watches keys from a revision on. */
  watch(keys: Keys, from: number, onResponse: (response: WatchResponse) => void, onEnd: (why: string) => void): Watch {
    const stream = this.#stream("Watch", "Watch", false);
    stream.on("data", (response: unknown) => {
      onResponse(readWatchResponse(response));
    });
    stream.on("error", (error: Error) => {
      onEnd(error.message);
    });
    stream.on("end", () => {
      onEnd("the stream has ended");
    });
    stream.write({ create_request: { ...rangeOf(keys), start_revision: `${from}`, progress_notify: true } });
    return {
      stop: () => stream.cancel(),
      askProgress: () => void stream.write({ progress_request: {} }),
      pause: () => void stream.pause(),
      resume: () => void stream.resume(),
    };
  }

  async member(
    method: "MemberAdd" | "MemberRemove" | "MemberPromote" | "MemberUpdate" | "MemberList",
    request: object,
  ): Promise<unknown> {
    return await this.#call("Cluster", method, request);
  }

  /** Compacts the history: changes before `revision` can't be read or watched any more. */
  async compact(revision: number): Promise<void> {
    await this.#call("KV", "Compact", { revision: `${revision}` });
  }

  /** The hash of the whole store at `revision`. */
  async hash(revision: number): Promise<string> {
    const { hash, compact_revision: compacted } = hashResponse.parse(
      await this.#call("Maintenance", "HashKV", { revision: `${revision}` }),
    );
    return `${hash}, compacted at ${compacted}`;
  }

  async maintain(method: "MoveLeader" | "Status", request: object): Promise<unknown> {
    return await this.#call("Maintenance", method, request);
  }

  /** Replaces the leader, where the protocol does not do so by itself. */
  async failover(): Promise<void> {
    await this.#call("Operator", "Failover", {});
  }

  close(): void {
    this.#client.close();
  }

  #call(
    service: keyof typeof definition,
    method: string,
    request: object,
    metadata: Metadata = new Metadata(),
  ): Promise<unknown> {
    const { path, requestSerialize, responseDeserialize } = methodOf(definition[service], method);
    return new Promise((resolve, reject) => {
      const options = { deadline: Date.now() + this.#timeoutMs };
      this.#client.makeUnaryRequest(
        path,
        requestSerialize,
        responseDeserialize,
        request,
        metadata,
        options,
        (error, response) => {
          if (error === null) resolve(response);
          else reject(error);
        },
      );
    });
  }

  #stream(service: keyof typeof definition, method: string, hasDeadline = true): ClientDuplexStream<object, unknown> {
    const { path, requestSerialize, responseDeserialize } = methodOf(definition[service], method);
    const options = hasDeadline ? { deadline: Date.now() + this.#timeoutMs } : {};
    return this.#client.makeBidiStreamRequest(path, requestSerialize, responseDeserialize, options);
  }
}

function methodOf(service: ServiceDefinition, name: string): MethodDefinition<object, unknown> {
  const method = service[name];
  if (method === undefined) throw new Error(`The API has no ${name}.`);
  return method;
}

/** Whether these keys include `key`. */
export function includes({ type, name }: Keys, key: string): boolean {
  return type === "key" ? key === name : key.startsWith(name);
}

function rangeOf({ type, name }: Keys): { readonly key: Buffer; readonly range_end: Buffer } {
  // The character after the slash ends the keys that begin with the prefix.
  const end = type === "key" ? "" : `${name.slice(0, -1)}0`;
  return { key: Buffer.from(name), range_end: Buffer.from(end) };
}

function requestOf(request: Request): object {
  switch (request.type) {
    case "put":
      return {
        request_put: { key: Buffer.from(request.key), value: encodeValue(request.value), lease: request.lease ?? "0" },
      };
    case "delete":
      return { request_delete_range: rangeOf(request.keys) };
    case "get":
      return { request_range: { key: Buffer.from(request.key) } };
    case "all":
      return { request_txn: { compare: [], success: request.requests.map(requestOf), failure: [] } };
  }
}

function readWatchResponse(response: unknown): WatchResponse {
  const { header, created, canceled, cancel_reason, compact_revision, events } = watchResponse.parse(response);
  return {
    ended: canceled ? { reason: cancel_reason, compacted: compact_revision } : null,
    progress: created || canceled ? 0 : header.revision,
    events: events.map(({ type, kv: { key, value, revision } }) => {
      return { revision, key, value: type === "PUT" ? value : null };
    }),
  };
}
