import { cipherListFault } from "./ciphers.ts";
import { loadTls } from "./tls.ts";
import type { TlsFiles, TlsIdentity } from "./tls.ts";

type Uses<T> = { readonly clientTls: T | null; readonly peerTls: T | null };

/** Loads the files of each use of TLS, if it has any. @throws like `loadTls` */
export async function loadAllTls(
  { clientTls, peerTls }: Uses<TlsFiles>,
  warn: (message: string) => void,
  signal?: AbortSignal,
): Promise<Uses<TlsIdentity>> {
  const fault = (clientTls ?? peerTls) === null ? null : cipherListFault();
  if (fault !== null) warn(fault);
  const now = new Date();
  return {
    clientTls: clientTls === null ? null : await loadTls(clientTls, now, warn, signal),
    peerTls: peerTls === null ? null : await loadTls(peerTls, now, warn, signal),
  };
}
