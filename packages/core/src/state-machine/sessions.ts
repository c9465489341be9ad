/**
 * Sessions: a command that a client sends more than once is applied once. Diego Ongaro, "Consensus: Bridging Theory and
 * Practice" (2014), section 6.3, "Implementing linearizable semantics".
 *
 * A client whose leader fails before it answers can't know whether its command was accepted, and has to send it again. The
 * order then contains the command twice, and the state machine must recognise the copy: a session stores the results of its
 * client's commands by the numbers that the client gave them.
 *
 * Everything about sessions follows from the order of commands, so every node drops the same ones.
 */

import { invariant } from "../assert.ts";
import type { Plain } from "../plain/plain.ts";
import type { Application, MachineSignature, StateMachine } from "./machine.ts";
import { isRecord } from "../plain/plain.ts";
import { ReusedChunks } from "./reused-chunks.ts";
import { acknowledge, fromSessionChunks, isNumber, remember } from "./session.ts";
import type { Session } from "./session.ts";

/**
 * Opens a session. Its name is the index of this command. A client that repeats this gets another session, which takes room like any other.
 * The client finds its result by `client`, which must be new for each session that it wants, also after its restart: a node that starts
 * reports the commands of its log again, and in an old session new commands would get the results of old ones.
 */
export type Register = { readonly type: "register"; readonly client: Plain };

/**
 * Applies `command`, unless the session already has a command with the number `sequence`. The client may number its commands as
 * it likes, with different numbers above those that it has acknowledged, and may have several in flight. It has the results of
 * all commands below `acknowledged`, and will not repeat these.
 */
export type Invoke<M extends MachineSignature> = {
  readonly type: "invoke";
  readonly session: number;
  readonly sequence: number;
  readonly acknowledged: number;
  readonly command: M["command"];
};

/**
 * The result for a client.
 *
 * - registered: the session is open
 * - returned: the command was applied, now or before, with this result
 * - acknowledged: the client had acknowledged this command's result, so the session has dropped it. The command was not applied
 *   now; if the client had the result, it was applied before
 * - expired: there is no such session, or not any more. The command was not applied now; whether it was before is unknown
 */
export type SessionResult<M extends MachineSignature> =
  | { readonly type: "registered"; readonly session: number }
  | { readonly type: "returned"; readonly result: M["result"] }
  | { readonly type: "acknowledged" }
  | { readonly type: "expired" };

/** The sessions, the least recently used first, and the state of the machine behind them. */
export type SessionState<M extends MachineSignature> = {
  readonly sessions: readonly Session<M>[];
  readonly machine: M["state"];
};

/** A state machine M behind sessions. Queries need no session, since repeating them is harmless. */
export interface WithSessions<M extends MachineSignature> extends MachineSignature {
  readonly state: SessionState<M>;
  readonly command: Register | Invoke<M>;
  readonly result: SessionResult<M>;
  readonly query: M["query"];
  readonly answer: M["answer"];
}

/**
 * `machine` behind at most `sessionsMax` sessions. When one more is opened, the least recently used one expires. Every node
 * must have the same limit, for as long as the data exist: a node applies its log again at each start. Each command takes a search through the sessions.
 *
 * @throws RangeError if `sessionsMax` is not a safe integer above zero
 */
export function sessions<M extends MachineSignature>(
  machine: StateMachine<M>,
  { sessionsMax }: { readonly sessionsMax: number },
): StateMachine<WithSessions<M>> {
  if (!Number.isSafeInteger(sessionsMax) || sessionsMax < 1) {
    throw new RangeError(`There must be room for one session at least, not ${sessionsMax}.`);
  }
  const chunks = new ReusedChunks<M>();
  return {
    initial: { sessions: [], machine: machine.initial },

    isCommand(value): value is Register | Invoke<M> {
      return isRegister(value) || isInvoke(machine, value);
    },

    isQuery(value): value is M["query"] {
      return machine.isQuery(value);
    },

    apply(state, command, index) {
      switch (command.type) {
        case "register":
          return onRegister(state, sessionsMax, index);
        case "invoke":
          return onInvoke(machine, state, command, index);
      }
    },

    read(state, query) {
      return machine.read(state.machine, query);
    },

    toChunks(state) {
      const first: readonly Plain[] = chunks.of(state.sessions);
      // A large machine has a hundred thousand chunks. A spread would take longer.
      return first.concat(machine.toChunks(state.machine));
    },

    fromChunks(all) {
      const [sessions, rest] = fromSessionChunks<M>(all);
      return { sessions, machine: machine.fromChunks(rest) };
    },
  };
}

/** Section 6.3: sessions expire by the same rule everywhere; here it is the least recently used one. */
function onRegister<M extends MachineSignature>(
  { sessions, machine }: SessionState<M>,
  sessionsMax: number,
  index: number,
): Application<WithSessions<M>> {
  const isNewest = sessions.every(({ session }) => session < index);
  invariant(isNewest, "sessions are named in the order of the log", { index });
  const kept = sessions.slice(Math.max(0, sessions.length + 1 - sessionsMax));
  const opened = { session: index, acknowledged: 0, results: [] };
  return { state: { sessions: [...kept, opened], machine }, result: { type: "registered", session: index } };
}

/**
 * Section 6.3: a command whose result the session has is not applied again. Any answer counts as a use of the session, whether
 * or not it applies the command.
 */
function onInvoke<M extends MachineSignature>(
  machine: StateMachine<M>,
  before: SessionState<M>,
  { session: name, sequence, acknowledged, command }: Invoke<M>,
  index: number,
): Application<WithSessions<M>> {
  const found = before.sessions.findLast(({ session }) => session === name);
  if (found === undefined) return { state: before, result: { type: "expired" } };
  const session = acknowledge(found, acknowledged);
  if (sequence < session.acknowledged) return { state: used(before, session), result: { type: "acknowledged" } };
  const known = session.results.find((remembered) => remembered.sequence === sequence);
  if (known !== undefined) return { state: used(before, session), result: { type: "returned", result: known.result } };

  const { state, result } = machine.apply(before.machine, command, index);
  const { sessions } = used(before, remember(session, { sequence, result }));
  return { state: { sessions, machine: state }, result: { type: "returned", result } };
}

/** The state with the new `session` in place of the old one, as the most recently used. */
function used<M extends MachineSignature>(before: SessionState<M>, session: Session<M>): SessionState<M> {
  if (before.sessions.at(-1) === session) return before;
  // Sessions that are used often are near the end.
  const position = before.sessions.findLastIndex((other) => other.session === session.session);
  const others = before.sessions.toSpliced(position, position < 0 ? 0 : 1);
  return { ...before, sessions: others.concat([session]) };
}

function isRegister(value: Plain): value is Register {
  return isRecord(value) && value["type"] === "register" && value["client"] !== undefined;
}

function isInvoke<M extends MachineSignature>(machine: StateMachine<M>, value: Plain): value is Invoke<M> {
  if (!isRecord(value) || value["type"] !== "invoke") return false;
  const { session, sequence, acknowledged, command } = value;
  if (!isNumber(session) || !isNumber(sequence) || !isNumber(acknowledged)) return false;
  return acknowledged <= sequence && command !== undefined && machine.isCommand(command);
}
