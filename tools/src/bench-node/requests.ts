/** The benchmark's requests, encoded for etcd's API. */

import { loadDefinition } from "@quorate/node";
import protobuf from "protobufjs";
import { framed } from "./grpc.ts";

const definition = loadDefinition();

export type Call = { readonly path: string; readonly request: Buffer };

function encoded(service: keyof typeof definition, method: string, message: object): Call {
  const found = definition[service][method];
  if (found === undefined) throw new Error(`The API has no ${method}.`);
  return { path: found.path, request: framed(found.requestSerialize(message)) };
}

export function put(key: string, value: Buffer): Call {
  return encoded("KV", "Put", { key: Buffer.from(key), value });
}

/** Many puts in one transaction, which needs only one agreement. */
export function putAll(keys: readonly string[], value: Buffer): Call {
  const success = keys.map((key) => ({ request_put: { key: Buffer.from(key), value } }));
  return encoded("KV", "Txn", { success });
}

/** A transaction that writes a key, and reads a range or, without `end`, one key. */
export function putAndRead(key: string, from: string, end: string): Call {
  const read = { request_range: { key: Buffer.from(from), range_end: Buffer.from(end) } };
  return encoded("KV", "Txn", { success: [{ request_put: { key: Buffer.from(key) } }, read] });
}

export function get(key: string, isSerializable: boolean): Call {
  return encoded("KV", "Range", { key: Buffer.from(key), serializable: isSerializable });
}

/** Reads all keys in one answer. */
export function rangeOfAll(): Call {
  return encoded("KV", "Range", { key: Buffer.alloc(1), range_end: Buffer.alloc(1) });
}

export function range(from: string, end: string): Call {
  return encoded("KV", "Range", { key: Buffer.from(from), range_end: Buffer.from(end) });
}

export function deleteRange(from: string, end: string): Call {
  return encoded("KV", "DeleteRange", { key: Buffer.from(from), range_end: Buffer.from(end) });
}

/** The answer comes when the compacted revisions are removed. */
export function compact(revision: string): Call {
  return encoded("KV", "Compact", { revision, physical: true });
}

export function grantLease(seconds: number): Call {
  return encoded("Lease", "LeaseGrant", { TTL: String(seconds) });
}

export function leases(): Call {
  return encoded("Lease", "LeaseLeases", {});
}

export function openSession(): Call {
  return encoded("Sessions", "Open", {});
}

/** The metadata for the first request of a session, from the answer to `openSession`. */
export function firstOfSession(response: Buffer): { readonly [name: string]: string } {
  const message: unknown = definition.Sessions["Open"]?.responseDeserialize(response);
  const isMessage = message !== null && typeof message === "object" && "client_id" in message;
  return { "quorate-client-id": isMessage ? String(message.client_id) : "", "quorate-sequence": "1" };
}

export function snapshot(): Call {
  return encoded("Maintenance", "Snapshot", {});
}

/** The store's revision, in the header of an answer to `get`. */
export function revisionIn(response: Buffer): string {
  const message: unknown = definition.KV["Range"]?.responseDeserialize(response);
  if (message === null || typeof message !== "object" || !("header" in message)) return "0";
  const { header } = message;
  return header !== null && typeof header === "object" && "revision" in header ? String(header.revision) : "0";
}

/** Replaces the leader, where the protocol does not do so by itself. */
export function failover(): Call {
  return encoded("Operator", "Failover", {});
}

export function status(): Call {
  return encoded("Maintenance", "Status", {});
}

export function watch(key: string, end = ""): Call {
  return encoded("Watch", "Watch", { create_request: { key: Buffer.from(key), range_end: Buffer.from(end) } });
}

/** A call of the service Election whose request has only a name. */
export function election(method: "Leader" | "Observe", name: string): Call {
  const request = protobuf.Writer.create().uint32(NAME_TAG).string(name).finish();
  return { path: `/v3electionpb.Election/${method}`, request: framed(Buffer.from(request)) };
}

const NAME_TAG = (1 << 3) | 2;

/** The leader's id in the answer to `status`, or "0" if there is none. */
export function leaderIn(response: Buffer): string {
  const method = definition.Maintenance["Status"];
  const message: unknown = method?.responseDeserialize(response);
  const isMessage = message !== null && typeof message === "object" && "leader" in message;
  return isMessage ? String(message.leader) : "0";
}

/** The member's own id in the header of an answer to `status`. */
export function memberIn(response: Buffer): string {
  const method = definition.Maintenance["Status"];
  const message: unknown = method?.responseDeserialize(response);
  if (message === null || typeof message !== "object" || !("header" in message)) return "0";
  const { header } = message;
  return header !== null && typeof header === "object" && "member_id" in header ? String(header.member_id) : "0";
}

/** The protobuf tag of the field with events in a watch's response. */
const EVENT_TAG = (11 << 3) | 2;

/**
 * The number of events in a response to a watch, which may contain those of several revisions. It reads only the tags and
 * lengths of fields, to keep the benchmark's own work small.
 */
export function eventsIn(response: Buffer): number {
  const reader = protobuf.Reader.create(response);
  let events = 0;
  while (reader.pos < reader.len) {
    const tag = reader.uint32();
    if (tag === EVENT_TAG) events += 1;
    reader.skipType(tag & 7);
  }
  return events;
}
