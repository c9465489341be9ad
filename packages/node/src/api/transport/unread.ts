/** Calls `onUnread` once, after a period of `ms` in which the client has taken no waiting data. Returns a function that stops it. */
export function whenUnread(queuedBytes: () => number, ms: number, onUnread: () => void): () => void {
  let waiting = queuedBytes();
  const timer = setInterval(() => {
    const before = waiting;
    waiting = queuedBytes();
    if (waiting !== before) return;
    clearInterval(timer);
    onUnread();
  }, ms);
  return () => clearInterval(timer);
}
