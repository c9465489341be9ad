/** For tests that are not about the memory for incomplete requests. */

import { ArrivalRoom } from "../transport/arrival-room.ts";
import { PartialRequest } from "../transport/partial-request.ts";

export const UNLIMITED_ROOM: ArrivalRoom = new ArrivalRoom(Infinity, Infinity);

export function unlimitedRequest(): PartialRequest {
  return new PartialRequest(UNLIMITED_ROOM, () => undefined);
}
