/** The service Sessions, which etcd does not have: see `proto/quorate.proto`. */

import { randomBytes } from "node:crypto";
import { memoryShares } from "../../memory.ts";
import type { MemoryShares } from "../../memory.ts";
import { SESSION_BYTES_MAX, SESSIONS_MAX } from "../../server/session-room.ts";
import type { ApiMember } from "../member.ts";
import type { OpenSessionResponse } from "../messages.ts";
import { voterUnary } from "../methods.ts";
import type { NamedMethod } from "../methods.ts";

/** The limit for the answers that are kept. The default gives way to a small heap; what an operator has chosen does not. */
export function answerBytesOf(maxSessionBytes: number, { sessionBytes }: MemoryShares = memoryShares()): number {
  return maxSessionBytes === SESSION_BYTES_MAX ? Math.min(maxSessionBytes, Math.floor(sessionBytes)) : maxSessionBytes;
}

export function sessionMethods(member: ApiMember): readonly NamedMethod[] {
  const name = { package: "quorate", service: "Sessions", method: "Open" };
  return [
    voterUnary<object, OpenSessionResponse>(member, name, async (_, size) => {
      const { maxSessions = SESSIONS_MAX, maxSessionBytes = SESSION_BYTES_MAX, isUpgrading } = member.limits;
      // All members must let the same sessions expire. Otherwise only some would carry out a request, and their data would
      // differ.
      const isFormer = isUpgrading?.() === true;
      const bytesMax = answerBytesOf(maxSessionBytes, member.limits.commonShares?.());
      const limits = isFormer ? null : { now: Date.now(), sessionsMax: maxSessions, bytesMax };
      const nonce = randomBytes(8).toString("hex");
      const { value, revision } = await member.propose({ type: "sessionOpen", nonce, limits }, size);
      if (value.type !== "sessionOpened")
        throw new Error(`The opening of a session was answered with a ${value.type}.`);
      return { header: member.header(revision), clientId: value.client };
    }),
  ];
}
