/** All kinds of clients. The run starts them, the report and the command's help list them, and planted bugs name those they need. */

import type { ClientKind } from "./client-kind.ts";
import { LateWatchers } from "./late-watchers.ts";
import { Leases } from "./leases.ts";
import { ManyKeys } from "./many-keys/index.ts";
import { OldReads } from "./old-reads.ts";
import { Registers } from "./registers.ts";
import { Sessions } from "./sessions.ts";

export type { Counts, Verdict, Workload } from "./client-kind.ts";

export type ClientName =
  | "registers"
  | "transactions"
  | "largeValues"
  | "manyKeys"
  | "oldReads"
  | "lateWatchers"
  | "sessions"
  | "leases";

/** The largest values that fit into a request of 1.5 MiB, the default limit: alone, and in a transaction of 128, the limit too. */
const VALUE_BYTES_MAX = 1_572_000;
const VALUE_BYTES_MAX_OF_128 = 12_100;

export const CLIENTS: { readonly [name in ClientName]: ClientKind } = {
  registers: {
    about: "read, put, compare and delete single keys",
    judge: "linearizability",
    create: (site) =>
      new Registers(site, {
        judge: "linearizability",
        shapes: Array.from({ length: site.keys }, () => ({ width: 1, sizes: null })),
        clients: site.clients,
        restMs: 5,
        comparing: 15,
        areKept: true,
      }),
  },
  transactions: {
    about: "write several keys in one transaction, and read them together",
    judge: "atomicity",
    create: (site) =>
      new Registers(site, {
        judge: "atomicity",
        shapes: [2, 5].map((width) => ({ width, sizes: null })),
        clients: 3,
        restMs: 10,
        comparing: 15,
        areKept: true,
      }),
  },
  largeValues: {
    about: "write values of up to 1.5 MiB, and transactions of 128 keys",
    judge: "largeValue",
    create: (site) =>
      new Registers(site, {
        judge: "largeValue",
        shapes: [
          { width: 1, sizes: [70_000, 70_000, 70_000, 300_000, 1_048_576, VALUE_BYTES_MAX] },
          { width: 128, sizes: [1_000, 1_000, VALUE_BYTES_MAX_OF_128] },
        ],
        clients: 1,
        // Every byte goes to all members, disks, watchers and recordings.
        restMs: 1_500,
        comparing: 0,
        areKept: false,
      }),
  },
  manyKeys: {
    about: "write, delete, list and watch thousands of keys",
    judge: "content",
    create: (site) => new ManyKeys(site),
  },
  oldReads: {
    about: "read at old revisions, and compact the history",
    judge: "history",
    create: (site) => new OldReads(site),
  },
  lateWatchers: {
    about: "watch from old revisions on, and read slowly",
    judge: "catchUp",
    create: (site) => new LateWatchers(site),
  },
  sessions: {
    about: "repeat numbered requests, which must be carried out once",
    judge: "exactlyOnce",
    create: (site) => new Sessions(site),
  },
  leases: {
    about: "renew leases, and give some up",
    judge: "lease",
    create: (site) => new Leases(site),
  },
};

export const CLIENT_NAMES: readonly ClientName[] = Object.keys(CLIENTS).filter(
  (name): name is ClientName => name in CLIENTS,
);
