import type { StreamHandler } from "./transport/transport.ts";

/**
 * A stream that started before its member can serve it: the client's messages wait. Calls `open` once `ready` has resolved,
 * unless the stream is over by then. An error of `open` goes to `fail`.
 */
export function heldStream(
  ready: Promise<void>,
  open: () => StreamHandler,
  fail: (error: unknown) => void,
): StreamHandler {
  let handler: StreamHandler | null = null;
  let isOver = false;
  const opened = ready
    .then(() => {
      if (!isOver) handler = open();
    })
    .catch(fail);
  return {
    async message(bytes) {
      await opened;
      if (!isOver) await handler?.message(bytes);
    },
    end() {
      void opened.then(() => {
        if (!isOver) handler?.end();
      });
    },
    drained() {
      handler?.drained();
    },
    closed(status) {
      isOver = true;
      handler?.closed(status);
    },
  };
}
