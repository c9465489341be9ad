/** Tells the operator that a certificate in use will expire soon, and that it has. */

import { subjectOf } from "./bundle.ts";
import type { Expiry } from "./expiry.ts";
import type { TlsFiles } from "./tls.ts";

const DAY_MS = 86_400_000;
const NOTICE_MS_MAX = 30 * DAY_MS;
/** Programs that renew certificates do so when about a third of the time is left. A warning should mean that they have failed. */
const NOTICE_SHARE = 1 / 6;

export class ExpiryWarnings {
  readonly expiry: Expiry;
  readonly #files: TlsFiles;
  readonly #warn: (details: object, message: string) => void;
  /** When the next warning of the coming end is due. */
  #nextMs: number;
  #hasExpired = false;

  constructor(expiry: Expiry, files: TlsFiles, warn: (details: object, message: string) => void) {
    this.expiry = expiry;
    this.#files = files;
    this.#warn = warn;
    const { end, certificate } = expiry;
    const lifeMs = end.getTime() - new Date(certificate.validFrom).getTime();
    this.#nextMs = end.getTime() - Math.min(NOTICE_MS_MAX, lifeMs * NOTICE_SHARE);
  }

  /** Warns once a day before the end, and once after it. */
  look(now: Date): void {
    if (this.#hasExpired) return;
    if (now > this.expiry.end) {
      this.#hasExpired = true;
      const isOfOthers = this.expiry.role === "lastTrusted";
      this.#warn(
        { reason: this.#reason("has expired") },
        isOfOthers
          ? "no trusted CA is valid, so new connections are refused"
          : "others refuse connections with the current certificate",
      );
    } else if (now.getTime() >= this.#nextMs) {
      this.#nextMs = now.getTime() + DAY_MS;
      this.#warn({ reason: this.#reason("expires") }, "a certificate expires soon; then new connections fail");
    }
  }

  #reason(verb: string): string {
    const { certFile, trustedCaFile } = this.#files;
    const { certificate, role, end } = this.expiry;
    const ends = `${verb} on ${end.toUTCString()}. Replace it`;
    if (role === "own") return `The certificate ${certFile} ${ends}.`;
    const file = role === "chain" ? certFile : trustedCaFile;
    return `The CA ${subjectOf(certificate)} in ${file} ${ends}, and the certificates that it has signed.`;
  }
}
