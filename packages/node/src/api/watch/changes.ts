import { bufferOf } from "../../server/backend.ts";
import type { KeyRange } from "../../store/types.ts";
import { int64Of } from "../int64.ts";
import type { ApiMember } from "../member.ts";
import type { ServerStream } from "../transport/transport.ts";
import type { WatchHub } from "./hub.ts";
import { WatcherRoom } from "./room.ts";
import { WatchSession } from "./session.ts";

const NO_ID = { low: 0, high: 0, unsigned: false };

/**
 * Calls `onChange` once when a key of the range has changed after `revision`, and not before this returns. Returns a function that
 * stops it. It costs nothing while other keys change.
 */
export function onChangeOf(
  member: ApiMember,
  hub: WatchHub,
  { key, rangeEnd }: KeyRange,
  revision: number,
  onChange: () => void,
): () => void {
  // The first message only says that the watcher exists.
  let state: "begun" | "created" | "over" = "begun";
  const stream: ServerStream = {
    send: () => {
      if (state === "begun") state = "created";
      else if (state === "created") {
        state = "over";
        queueMicrotask(onChange);
      }
      return true;
    },
    queuedBytes: () => 0,
    finish: () => undefined,
  };
  // Its caller could not be told of a refusal. Each of these belongs to an open call, and those have their own limits.
  const session = new WatchSession(member, hub, stream, new WatcherRoom(Infinity));
  const createRequest = {
    key: bufferOf(key),
    rangeEnd: bufferOf(rangeEnd),
    startRevision: int64Of(String(revision + 1), "int64") ?? NO_ID,
    progressNotify: false,
    filters: [],
    prevKv: false,
    watchId: NO_ID,
    fragment: false,
  };
  void session.message({ createRequest, cancelRequest: null, progressRequest: null });
  return () => session.closed();
}
