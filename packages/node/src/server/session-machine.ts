/**
 * Carries out requests exactly once: the store behind core's client sessions, Diego Ongaro (2014), section 6.3.
 *
 * A client whose answer is lost can't know whether its request was accepted. If it has opened a session and numbers its
 * requests, it may repeat them: for a number with a stored answer, it gets that answer, and the request is not carried out
 * again. Requests without a session go directly to the store.
 *
 * Sessions are part of the replicated state. All their changes follow from the order, so every member has the same sessions and
 * drops the same ones.
 */

import { createHash } from "node:crypto";
import { InvariantViolation, isRecord, sessions, sizeOf } from "@quorate/core";
import type { Application, MachineSignature, Plain, SessionState, StateMachine } from "@quorate/core";
import { encode } from "../codec.ts";
import { revisionOf, storeMachine, withChunksOf } from "../store/index.ts";
import type { StoreState } from "../store/state.ts";
import type { ClientCommand, SessionOpen, StoreCommand, StoreError, StoreResult } from "../store/types.ts";
import { INITIAL_ROOM, isNatural, readRoom, used, withRoom } from "./session-room.ts";
import type { SessionRoom } from "./session-room.ts";

/** How many requests of a session may be in progress. As many answers are stored for it. */
export const UNDER_WAY_MAX: number = 16;
/** For a longer answer, only its existence is stored. */
export const ANSWER_BYTES_MAX: number = 8 * 1024;

/**
 * The store's answer, with its index in the order: a repeated answer has the index of the first. `request` distinguishes the
 * request from others that a client might send with the same number. Answers of earlier versions have none.
 */
type Indexed = { readonly index: number; readonly result: StoreResult; readonly request: string | null };

interface IndexedStore extends MachineSignature {
  readonly state: StoreState;
  readonly command: StoreCommand;
  readonly result: Indexed;
  readonly query: null;
  readonly answer: null;
}

/**
 * `lineage` is the part of clients' ids that distinguishes sessions of this store from others': their indexes start again in a
 * cluster that is created from a snapshot file, or has the name of a former one. Null before the first session.
 */
export type OnceState = {
  readonly lineage: string | null;
  readonly room: SessionRoom;
  /** The size of the stored answers. */
  readonly bytes: number;
} & SessionState<IndexedStore>;

/**
 * The result of a command. `applied` is the command that changed the store; null for a repeated answer, or for a command about
 * the session itself.
 */
export type OnceResult = { readonly result: StoreResult; readonly applied: StoreCommand | null };

export interface Once extends MachineSignature {
  readonly state: OnceState;
  readonly command: ClientCommand;
  readonly result: OnceResult;
  readonly query: null;
  readonly answer: null;
}

const indexedStore: StateMachine<IndexedStore> = {
  ...storeMachine,
  isQuery: (value): value is null => value === null,
  read: () => null,
  apply(before, command, index) {
    const { state, result } = storeMachine.apply(before, command, index);
    return { state, result: { index, result, request: digestOf(command) } };
  },
};

/** This file decides which sessions expire. */
const behindSessions = sessions(indexedStore, { sessionsMax: Number.MAX_SAFE_INTEGER });
/** Makes the chunks of the sessions without the store's, of which there may be a hundred thousand to copy. */
const sessionsAlone = sessions({ ...indexedStore, toChunks: () => [] }, { sessionsMax: Number.MAX_SAFE_INTEGER });

/**
 * The chunks of each state. The same state must give the same chunk objects, since they are encoded in advance, a few at a
 * time, and reused when they are written.
 */
const chunksOf = new WeakMap<OnceState, readonly Plain[]>();

export const once: StateMachine<Once> = {
  initial: { lineage: null, room: INITIAL_ROOM, bytes: 0, ...behindSessions.initial },
  isCommand: isClientCommand,
  isQuery: (value): value is null => value === null,
  read: () => null,

  apply(state, command, index) {
    if (command.type === "sessionOpen") return onOpen(state, command, index);
    if (command.type === "sessionRequest") return onRequest(state, command, index);
    const { state: machine, result } = storeMachine.apply(state.machine, command, index);
    return { state: withStore(state, machine), result: { result, applied: command } };
  },

  toChunks(state) {
    const known = chunksOf.get(state);
    if (known !== undefined) return known;
    const { lineage, room, machine } = state;
    const chunks = withChunksOf(machine, [{ lineage, room }, ...sessionsAlone.toChunks(state)]);
    chunksOf.set(state, chunks);
    return chunks;
  },

  fromChunks(chunks) {
    const [head] = chunks;
    // A snapshot from before there were sessions, or from a snapshot file, begins with the store.
    if (head === undefined || !isRecord(head) || head["lineage"] === undefined) {
      return { ...once.initial, machine: storeMachine.fromChunks(chunks) };
    }
    const { lineage } = head;
    if (lineage !== null && !isNonce(lineage))
      throw new InvariantViolation("a snapshot names the lineage of its sessions");
    const room = readRoom(head["room"]);
    if (room === null) throw new InvariantViolation("a snapshot says how much room its sessions have");
    const state = behindSessions.fromChunks(chunks.slice(1));
    return { lineage, room, bytes: bytesOf(state.sessions), ...state };
  },
};

/** Names each field, since V8 is slow to spread the state. */
export function withStore(state: OnceState, machine: StoreState): Required<OnceState> {
  if (machine === state.machine) return state;
  return { lineage: state.lineage, room: state.room, bytes: state.bytes, sessions: state.sessions, machine };
}

/** The session's name is the index of this command. */
function onOpen(before: OnceState, { nonce, limits }: SessionOpen, index: number): Application<Once> {
  const { sessions: open, machine } = before;
  const { room, expired } = withRoom(before.room, open.length, limits ?? null);
  if (expired === null) return refused({ ...before, room }, "tooManySessions");
  const bytes = before.bytes - bytesOf(open.slice(0, expired));
  const kept = expired === 0 ? open : open.slice(expired);
  const { state } = behindSessions.apply({ sessions: kept, machine }, { type: "register", client: nonce }, index);
  const lineage = before.lineage ?? nonce;
  const value = { type: "sessionOpened", client: clientIdOf({ lineage, session: index }) } as const;
  const result = { ok: true, value, revision: revisionOf(machine) } as const;
  return { state: { lineage, room, bytes, ...state }, result: { result, applied: null } };
}

function onRequest(
  before: OnceState,
  { client, sequence, acknowledged, command }: Extract<ClientCommand, { readonly type: "sessionRequest" }>,
  index: number,
): Application<Once> {
  const { lineage, sessions: open, machine } = before;
  const named = namedBy(client);
  const position = open.findLastIndex(({ session }) => session === named?.session);
  const session = open[position];
  if (named === null || named.lineage !== lineage || session === undefined) return refused(before, "sessionExpired");
  const invoke = { type: "invoke", session: named.session, sequence, acknowledged, command } as const;
  const { state, result } = behindSessions.apply({ sessions: open, machine }, invoke, index);
  const bytes = before.bytes - bytesOf([session]) + bytesOf(state.sessions.slice(-1));
  const after = { lineage, room: used(before.room, position), bytes, ...state };
  switch (result.type) {
    case "returned": {
      const { index: first, result: answer, request } = result.result;
      if (first === index)
        return { state: withShortAnswer(after, sequence), result: { result: answer, applied: command } };
      // The answer of another request would tell the client that this one was carried out.
      if ((request ?? null) !== null && request !== digestOf(command)) return refused(after, "sequenceReused");
      return { state: after, result: { result: repeated(command, answer), applied: null } };
    }
    case "acknowledged":
      return refused(after, "answerAcknowledged");
    case "expired":
    case "registered":
      throw new InvariantViolation("an open session answers");
  }
}

/** The answer to a request whose number has been carried out in `state`. Null for all other commands. */
export function repeatedAnswerTo(state: OnceState, command: ClientCommand): StoreResult | null {
  if (command.type !== "sessionRequest") return null;
  const name = namedBy(command.client)?.session;
  const results = state.sessions.find(({ session }) => session === name)?.results ?? [];
  const isKnown = results.some(({ sequence }) => sequence === command.sequence);
  return isKnown ? onRequest(state, command, Infinity).result.result : null;
}

/**
 * The first answer to a lease grant would promise too much time, since some of the lease's time has passed when its client
 * repeats the request.
 */
function repeated({ type }: StoreCommand, answer: StoreResult): StoreResult {
  return type === "leaseGrant" && answer.ok ? { ...answer, value: { type: "grantedBefore" } } : answer;
}

function refused(state: OnceState, error: StoreError): Application<Once> {
  const result = { ok: false, error, revision: revisionOf(state.machine) } as const;
  return { state, result: { result, applied: null } };
}

/**
 * The state in which only the existence of the answer `sequence` is stored, for the session used last, if the answer is long or
 * there is no more space.
 */
function withShortAnswer(state: OnceState, sequence: number): OnceState {
  const session = state.sessions.at(-1);
  const answer = session?.results.find((kept) => kept.sequence === sequence);
  if (session === undefined || answer === undefined) return state;
  const long = sizeOf(answer.result);
  if (long <= ANSWER_BYTES_MAX && state.bytes <= state.room.bytesMax) return state;
  const { revision } = answer.result.result;
  const short: Indexed = { ...answer.result, result: { ok: false, error: "answerTooLong", revision } };
  const results = session.results.map((kept) => (kept === answer ? { sequence, result: short } : kept));
  const sessions = [...state.sessions.slice(0, -1), { ...session, results }];
  return { ...state, bytes: state.bytes - long + sizeOf(short), sessions };
}

function bytesOf(of: OnceState["sessions"]): number {
  let bytes = 0;
  for (const { results } of of) for (const { result } of results) bytes += sizeOf(result);
  return bytes;
}

/**
 * Distinguishes the requests of a session. Ignores the requested time to live of a lease, since each member raises it to the
 * minimum of its flags.
 */
function digestOf(command: StoreCommand): string {
  const what = command.type === "leaseGrant" ? { type: command.type, id: command.id } : command;
  return createHash("sha256").update(encode(what)).digest("base64url").slice(0, 16);
}

/** The commands that clients can send in a session. */
const THROUGH_SESSIONS: readonly Plain[] = ["put", "deleteRange", "txn", "compact", "leaseGrant", "leaseRevoke"];

function isClientCommand(value: Plain): value is ClientCommand {
  if (!isRecord(value)) return false;
  if (value["type"] === "sessionOpen") return isNonce(value["nonce"]) && areLimits(value["limits"]);
  return value["type"] === "sessionRequest" ? isSessionRequest(value) : storeMachine.isCommand(value);
}

function isSessionRequest({ client, sequence, acknowledged, command }: { readonly [field: string]: Plain }): boolean {
  if (typeof client !== "string" || command === undefined || !isRecord(command)) return false;
  if (!THROUGH_SESSIONS.includes(command["type"] ?? null) || !storeMachine.isCommand(command)) return false;
  return areSequences(sequence, acknowledged);
}

/** Whether a request may have these numbers: see `SessionRequest`. */
export function areSequences(sequence: Plain | undefined, acknowledged: Plain | undefined): boolean {
  if (!isNatural(sequence) || !isNatural(acknowledged)) return false;
  return acknowledged <= sequence && sequence - acknowledged < UNDER_WAY_MAX;
}

/** Data of earlier versions have no limits. */
function areLimits(value: Plain | undefined): boolean {
  if (value === undefined || value === null) return true;
  return isRecord(value) && isNatural(value["now"]) && isNatural(value["sessionsMax"]) && isNatural(value["bytesMax"]);
}

const NONCE = /^[0-9a-f]{16}$/;

function isNonce(value: Plain | undefined): value is string {
  return typeof value === "string" && NONCE.test(value);
}

type Named = { readonly lineage: string; readonly session: number };

function clientIdOf({ lineage, session }: Named): string {
  return `${lineage}-${session}`;
}

/** The session in a client's id, or null if it is invalid. */
function namedBy(client: string): Named | null {
  const [lineage = "", digits = "", ...rest] = client.split("-");
  const isId = NONCE.test(lineage) && /^[1-9][0-9]{0,15}$/.test(digits) && rest.length === 0;
  const session = Number(digits);
  return isId && Number.isSafeInteger(session) ? { lineage, session } : null;
}

/** Whether a client's id is valid, so that it makes sense to propose a request for it. */
export function isClientId(client: string): boolean {
  return namedBy(client) !== null;
}
