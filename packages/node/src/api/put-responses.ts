/** Encodes the usual response to a put, which has only a header. protobufjs would make a dozen objects for it. */

import { encoder } from "./codec.ts";
import type { Int64 } from "./int64.ts";
import { integerBytes, tagOf, writeInteger } from "./key-values.ts";

type Ids = { readonly clusterId?: Int64 | undefined; readonly memberId?: Int64 | undefined };

/** See `proto/rpc.proto`. */
const TAG = { header: tagOf(1), revision: 0x18, raftTerm: 0x20 };

export function putEncoder({ clusterId, memberId }: Ids): (revision: number, term: number) => Uint8Array {
  let ids: Uint8Array | null = null;
  return (revision, term) => {
    ids ??= encoder<Ids>("etcdserverpb.ResponseHeader")({ clusterId, memberId });
    // Four numbers take less than 128 bytes, so their length takes one.
    const length = ids.length + 2 + integerBytes(revision) + integerBytes(term);
    const bytes = Buffer.allocUnsafe(2 + length);
    bytes[0] = TAG.header;
    bytes[1] = length;
    bytes.set(ids, 2);
    bytes[2 + ids.length] = TAG.revision;
    const at = writeInteger(bytes, 3 + ids.length, revision);
    bytes[at] = TAG.raftTerm;
    writeInteger(bytes, at + 1, term);
    return bytes;
  };
}
