import { messageTooLarge } from "./errors.ts";
import { KEPT_MS } from "./held-revision.ts";
import type { HeldRevision } from "./held-revision.ts";
import type { Reading } from "./long-reads.ts";
import { UNREAD_MS } from "./member.ts";
import type { ApiMember } from "./member.ts";
import type { Part } from "./message-parts.ts";
import { Encoded } from "./methods.ts";
import type { UnaryContext } from "./transport/transport.ts";

/** The largest message that etcd's clients accept. */
export const MESSAGE_BYTES_MAX: number = 2 ** 31 - 1;

/**
 * An answer that is read from `held` while it is sent. It keeps its place for sending at first, so that hundreds are not sent at once.
 * It gives that up if its client stops reading, or after some seconds.
 *
 * @throws StatusError if clients can't receive one of this size
 */
export function longMessage(
  member: ApiMember,
  path: string,
  held: HeldRevision,
  { bytes, pieces }: Part,
  { client, reading }: { readonly client: UnaryContext; readonly reading: Reading },
): Encoded {
  if (bytes > MESSAGE_BYTES_MAX) throw messageTooLarge(bytes, MESSAGE_BYTES_MAX);
  const leavePlace = reading.keepSendingPlace();
  const timer = setTimeout(leavePlace, KEPT_MS).unref();
  client.onClosed(() => {
    clearTimeout(timer);
    leavePlace();
  });
  const all = function* (): Generator<Uint8Array, void> {
    try {
      yield* pieces();
    } finally {
      held.close();
    }
  };
  return new Encoded({
    bytes,
    pieces: all(),
    unreadMs: member.limits.unreadMs ?? UNREAD_MS,
    onWait: () => {
      held.follow();
      leavePlace();
    },
    onFault: (error) => member.onFault(path, error),
  });
}
