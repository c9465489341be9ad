/** The list of all leases, and the keys of one. They may be long, so they are answers in pieces. */

import { bufferOf } from "../server/backend.ts";
import { keysFrom, leasesOf, Pace } from "../store/index.ts";
import type { LeaseId, Slices, StoreState } from "../store/index.ts";
import { encoder } from "./codec.ts";
import { leaseIdToInt64 } from "./int64.ts";
import type { LeaseLeasesResponse, LeaseTimeToLiveResponse, ResponseHeader } from "./messages.ts";

const encodeList = encoder<Partial<LeaseLeasesResponse>>("etcdserverpb.LeaseLeasesResponse");
const encodeLife = encoder<Partial<LeaseTimeToLiveResponse>>("etcdserverpb.LeaseTimeToLiveResponse");

/** The pieces of one message: in protobuf, those of a list are put one after the other. */
type Pieces = Slices<readonly Uint8Array[]>;

export function leaseList(store: StoreState, header: ResponseHeader): Pieces {
  return piecesOf(encodeList({ header }), leasesOf(store), (ids) =>
    encodeList({ leases: ids.map((id) => ({ ID: leaseIdToInt64(id) })) }),
  );
}

/** `life` with the keys of the lease. */
export function leaseWithKeys(store: StoreState, id: LeaseId, life: LeaseTimeToLiveResponse): Pieces {
  return piecesOf(encodeLife(life), keysFrom(store, id), (keys) => encodeLife({ keys: keys.map(bufferOf) }));
}

function* piecesOf(
  head: Uint8Array,
  items: Iterable<string | null>,
  encode: (some: readonly string[]) => Uint8Array,
): Pieces {
  const pieces = [head];
  const pace = new Pace();
  let some: string[] = [];
  for (const item of items) {
    if (item !== null) some.push(item);
    if (pace.onRead(item?.length ?? 0) === null) continue;
    if (some.length > 0) pieces.push(encode(some));
    some = [];
    yield;
  }
  return [...pieces, encode(some)];
}
