/**
 * Detects renewed certificates while a node runs. etcd reads the files for each handshake; here they are compared every two
 * seconds, by content and not by time, since copying may keep the time.
 */

import { X509Certificate } from "node:crypto";
import { errorText } from "@quorate/core/words";
import { firstToExpire } from "./expiry.ts";
import { ExpiryWarnings } from "./expiry-warnings.ts";
import { orUnreadable, ownHostFault, ownTrustFault } from "./names.ts";
import { identityOf, readTls, TlsError } from "./tls.ts";
import type { TlsFiles, TlsIdentity, TlsTexts } from "./tls.ts";

export type RenewalOptions = {
  readonly files: TlsFiles;
  readonly inUse: TlsIdentity;
  readonly log: { info(details: object, message: string): void; warn(details: object, message: string): void };
  readonly everyMs?: number;
  /** For the certificate for members: where they connect. One that they would refuse is then reported. */
  readonly urls?: () => readonly string[];
  /** Called when the files have new, valid content. */
  readonly onRenewed: (tls: TlsIdentity) => void;
};

export type Renewal = {
  /** When the first certificate expires that new connections need. */
  end(): Date;
  stop(): void;
};

const EVERY_MS = 2_000;

export function watchTls({ files, inUse, log, everyMs = EVERY_MS, urls, onRenewed }: RenewalOptions): Renewal {
  const { certFile } = files;
  let current = inUse;
  const warningsFor = (tls: TlsIdentity): ExpiryWarnings =>
    new ExpiryWarnings(firstToExpire(tls), files, (details, message) => log.warn(details, message));
  let expiring = warningsFor(inUse);
  /** The last reason logged for invalid files, so that each is logged only once. */
  let said: string | null = null;
  let isStopped = false;

  const complain = (of: string, reason: string): void => {
    if (said === of) return;
    said = of;
    log.warn({ reason }, "the renewed certificate can't be used; the previous one stays in use");
  };

  /** Open connections stay after a renewal, so only a warning shows that new ones will fail. */
  const checkForMembers = (): void => {
    if (urls === undefined) return;
    const reason = orUnreadable(() => ownHostFault(current, urls()));
    if (reason !== null) log.warn({ reason }, "others can't connect to this member with its certificate");
    // Not an error, since the others may have other settings.
    const doubt = orUnreadable(() => ownTrustFault(current));
    if (doubt !== null)
      log.warn({ reason: doubt }, "members with the same settings as this one refuse its certificate");
  };
  checkForMembers();

  const take = (texts: TlsTexts): void => {
    const of = keyOf(texts);
    if (of === keyOf(current)) {
      said = null;
      return;
    }
    const warnings: string[] = [];
    try {
      current = identityOf(files, texts, new Date(), (warning) => warnings.push(warning));
    } catch (error) {
      // A certificate that is not valid yet is tried again later, without another warning.
      if (!(error instanceof TlsError)) throw error;
      complain(of, error.message);
      return;
    }
    for (const warning of warnings) log.warn({}, warning);
    [expiring, said] = [warningsFor(current), null];
    const validTo = new Date(new X509Certificate(current.cert).validTo).toUTCString();
    log.info({ certFile, validTo }, "took a renewed certificate");
    checkForMembers();
    onRenewed(current);
  };

  const look = async (): Promise<void> => {
    try {
      // A pipe has given its content at the start.
      const texts = await readTls(files, (_file, part) => current[part] ?? "");
      if (!isStopped) take(texts);
    } catch (error) {
      const reason = errorText(error);
      if (!isStopped) complain(reason, reason);
    }
    if (isStopped) return;
    expiring.look(new Date());
    timer = setTimeout(() => void look(), everyMs).unref();
  };

  let timer = setTimeout(() => void look(), everyMs).unref();
  return {
    end: () => expiring.expiry.end,
    stop() {
      isStopped = true;
      clearTimeout(timer);
    },
  };
}

function keyOf({ cert, key, ca, crl }: Pick<TlsTexts, "cert" | "key" | "ca" | "crl">): string {
  return [cert, key, ca, crl].join("\n");
}
