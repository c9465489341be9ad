/// <reference lib="esnext.temporal" />

/** The difference between the two clocks. It changes the year and every smaller unit, also where summer time begins or ends. */
const LATER_MS = (((410 * 24 + 5) * 60 + 7) * 60 + 7) * 1000 + 1;

/** Whether the last call at another time has read it. */
let isRead = false;

/** The true `Date` while another one stands in its place. */
let replaced: DateConstructor | null = null;

type Now = typeof Temporal.Now;

/** Null if Node was built without it. */
const TEMPORAL: { readonly all: { Now: Now }; readonly own: Now; readonly later: Now } | null =
  typeof Temporal === "undefined" ? null : { all: Temporal, own: Temporal.Now, later: laterNow(Temporal.Now) };

/**
 * Calls a function while `Date` and `Temporal.Now` show another time. Two calls within a millisecond would agree on the time, and a
 * function that depends on it would seem pure.
 */
export function atAnotherTime<T>(call: () => T): T {
  // A function may call another one that is called twice.
  if (replaced !== null) return call();
  replaced = globalThis.Date;
  isRead = false;
  globalThis.Date = laterThan(replaced);
  if (TEMPORAL !== null) TEMPORAL.all.Now = TEMPORAL.later;
  try {
    return call();
  } finally {
    restoreClocks();
  }
}

/** Ends a call at another time. Where V8 has stopped the call, no `finally` ran in it. */
export function restoreClocks(): void {
  if (replaced === null) return;
  globalThis.Date = replaced;
  if (TEMPORAL !== null) TEMPORAL.all.Now = TEMPORAL.own;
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

function laterNow(own: Now): Now {
  const instant = (): Temporal.Instant => {
    isRead = true;
    return own.instant().add({ milliseconds: LATER_MS });
  };
  const zonedDateTimeISO: Now["zonedDateTimeISO"] = (zone = own.timeZoneId()) => instant().toZonedDateTimeISO(zone);
  return {
    instant,
    zonedDateTimeISO,
    plainDateTimeISO: (zone) => zonedDateTimeISO(zone).toPlainDateTime(),
    plainDateISO: (zone) => zonedDateTimeISO(zone).toPlainDate(),
    plainTimeISO: (zone) => zonedDateTimeISO(zone).toPlainTime(),
    timeZoneId: () => own.timeZoneId(),
  };
}
