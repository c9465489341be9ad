/** Turns errors into exit codes and messages. */

import { AdmissionError } from "./admission/error.ts";
import { ConfigError } from "./config/problems.ts";
import { RecordingFileError } from "./recording/parts.ts";
import { TlsError } from "./security/tls.ts";
import { BootstrapError } from "./server/bootstrap.ts";
import { IdentityError } from "./server/identity.ts";
import { OlderCopyError } from "./server/older-copy.ts";
import { RemovedError } from "./server/removed.ts";
import { SnapshotFileError } from "./server/snapshot-reader.ts";
import { StorageError } from "./storage/index.ts";
import type { StorageFault } from "./storage/index.ts";
import { EXIT, listed, UserError } from "./exit.ts";
import type { ExitCode } from "./exit.ts";
import { sourceStackOf } from "./source-stack.ts";

const STORAGE: Readonly<Record<StorageFault, ExitCode>> = {
  locked: EXIT.storage,
  corrupt: EXIT.storage,
  full: EXIT.storage,
  unusable: EXIT.storage,
  otherCluster: EXIT.configuration,
  otherMember: EXIT.configuration,
  otherFormat: EXIT.configuration,
  otherVersion: EXIT.configuration,
};

/** Errors in flags, certificates or the data directory. */
const UNFIT = [TlsError, IdentityError, BootstrapError, AdmissionError, OlderCopyError, RecordingFileError] as const;

/** The exit code and the message for an error. */
export function endOf(error: unknown): { readonly exitCode: ExitCode; readonly message: string } {
  if (!(error instanceof Error)) return { exitCode: EXIT.internal, message: `an internal error: ${String(error)}` };
  const { message } = error;
  if (error instanceof UserError) return { exitCode: error.exitCode, message };
  if (error instanceof StorageError) return { exitCode: STORAGE[error.fault], message };
  if (error instanceof RemovedError) return { exitCode: EXIT.removed, message };
  if (error instanceof SnapshotFileError) return { exitCode: EXIT.data, message };
  if (error instanceof ConfigError) return { exitCode: EXIT.configuration, message: listed(error.problems) };
  if (UNFIT.some((kind) => error instanceof kind)) return { exitCode: EXIT.configuration, message };
  const listener = listenerMessage(error);
  if (listener !== null) return { exitCode: EXIT.system, message: listener };
  return { exitCode: EXIT.internal, message: `an internal error: ${sourceStackOf(error)}` };
}

/** A message for an address on which the member can't listen; null for other errors. */
function listenerMessage({ message }: Error): string | null {
  const [, code, address = "an address"] =
    /\b(EADDRINUSE|EACCES|EADDRNOTAVAIL)\b[^\d[]*(\[?[\da-f.:]+\]?:\d+)?/.exec(message) ?? [];
  switch (code) {
    case "EADDRINUSE":
      return `Another process listens at ${address}. Stop it, or give this member other ports.`;
    case "EACCES":
      return `This user may not listen at ${address}. Give this member ports above 1023.`;
    case "EADDRNOTAVAIL":
      return `${address} is not an address of this machine. Listen on one that is, and advertise the other.`;
    case undefined:
    default:
      return null;
  }
}
