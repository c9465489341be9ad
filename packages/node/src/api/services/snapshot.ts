/** Maintenance's Snapshot: sends the whole store as a file, in pieces. */

import { encoder } from "../codec.ts";
import { integerBytes, tagOf, writeInteger } from "../key-values.ts";
import { UNREAD_MS } from "../member.ts";
import type { ApiMember } from "../member.ts";
import type { ResponseHeader, SnapshotResponse } from "../messages.ts";
import { stream } from "../methods.ts";
import type { NamedMethod } from "../methods.ts";
import { REQUEST_ERRORS } from "../errors.ts";
import { OK, StatusError } from "../status.ts";
import { firstSlice, hasTime, nextSlice } from "../time-slices.ts";
import type { Message } from "../transport/transport.ts";
import { whenUnread } from "../transport/unread.ts";

const BLOB_BYTES_MAX = 32 * 1024;

const BLOB_TAG = tagOf(3);
const encodeFields = encoder<Omit<SnapshotResponse, "blob">>("etcdserverpb.SnapshotResponse");

/** Reads the next piece when the client has received the last one, in the time that all reads share. */
export function snapshotMethod(member: ApiMember): NamedMethod {
  return stream<object, SnapshotResponse>(
    member,
    { service: "etcdserverpb.Maintenance", method: "Snapshot" },
    (_, server) => {
      const { unreadMs = UNREAD_MS } = member.limits;
      let isOpen = true;
      let resume = (): void => undefined;
      const room = (): Promise<void> =>
        new Promise((resolve, reject) => {
          const giveUp = (): void => reject(new StatusError(REQUEST_ERRORS.snapshotUnread));
          const stop = whenUnread(() => server.queuedBytes(), unreadMs, giveUp);
          resume = () => {
            stop();
            resolve();
          };
        });

      const sendAll = async (): Promise<void> => {
        await firstSlice();
        const { revision, size, chunks } = await member.backend.snapshot();
        let remainingBytes = size;
        for await (const chunk of chunks) {
          for (let at = 0; at < chunk.length; at += BLOB_BYTES_MAX) {
            const blob = chunk.subarray(at, at + BLOB_BYTES_MAX);
            remainingBytes -= blob.length;
            if (!server.send(responseWith(member.header(revision), remainingBytes, blob))) await room();
            if (!isOpen) return;
          }
          if (!hasTime()) await nextSlice();
        }
        server.finish(OK);
      };

      return {
        message: sendAll,
        end: () => undefined,
        drained: () => resume(),
        closed: () => {
          isOpen = false;
          resume();
        },
      };
    },
  );
}

/** The blob is a piece of its own, so that it is not copied. */
function responseWith(header: ResponseHeader, remainingBytes: number, blob: Uint8Array): Message {
  const length = Buffer.allocUnsafe(1 + integerBytes(blob.length));
  length[0] = BLOB_TAG;
  writeInteger(length, 1, blob.length);
  return [Buffer.concat([encodeFields({ header, remainingBytes }), length]), blob];
}
