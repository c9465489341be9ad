/** The difference between the two clocks. It changes the year, and every smaller unit too. */
const LATER_MS = (((367 * 24 + 1) * 60 + 1) * 60 + 1) * 1000 + 1;

/** Whether the last call at another time has read it. */
let isRead = false;

/** The true `Date` while another one stands in its place. */
let replaced: DateConstructor | null = null;

/**
 * Calls a function while `Date` shows another time. Two calls within a millisecond would agree on the time, and a function that
 * depends on it would seem pure.
 */
export function atAnotherTime<T>(call: () => T): T {
  // A function may call another one that is called twice.
  if (replaced !== null) return call();
  replaced = globalThis.Date;
  isRead = false;
  globalThis.Date = laterThan(replaced);
  try {
    return call();
  } finally {
    restoreDate();
  }
}

/** Ends a call at another time. Where V8 has stopped the call, no `finally` ran in it. */
export function restoreDate(): void {
  if (replaced !== null) globalThis.Date = replaced;
  replaced = null;
}

export function hasReadTime(): boolean {
  return isRead;
}

let known: { readonly own: DateConstructor; readonly later: DateConstructor } | null = null;

function laterThan(own: DateConstructor): DateConstructor {
  if (known?.own !== own) known = { own, later: laterDate(own) };
  return known.later;
}

function laterDate(own: DateConstructor): DateConstructor {
  const now = (): number => {
    isRead = true;
    return own.now() + LATER_MS;
  };
  return new Proxy(own, {
    get: (date, field, receiver) => (field === "now" ? now : (Reflect.get(date, field, receiver) as unknown)),
    construct: (date, given, target) => Reflect.construct(date, given.length === 0 ? [now()] : given, target) as Date,
    apply: (date) => new date(now()).toString(),
  });
}
