/**
 * The operations of the register's clients, identified by the words written and the ids of reads. Each operation is a separate
 * thread, so that clients need not wait before they send the next one.
 *
 * A write ends for its client when the first node has applied it, whichever node that is. A client can't know it earlier, and
 * linearizability is checked for a client that knows it at once. Refused operations did not happen.
 */

import { emptyHistory, encode, invoked, observerOf, returned } from "@quorate/checker";
import type { History, Observer, RegisterOperation, RegisterResult } from "@quorate/checker";
import { isRecord } from "@quorate/core";
import type { Plain } from "@quorate/core";
import type { RegisterService } from "./clients.ts";
import { registerMachine } from "./register.ts";
import type { Word } from "./register.ts";

export type Operations = History<RegisterOperation<Word>, RegisterResult<Word>>;

/** Observes requests and their results. */
export const operationsObserver: Observer<RegisterService, Operations> = observerOf({
  initial: emptyHistory(),
  read(event) {
    if (event.type === "crash") return { requests: [], outputs: [] };
    const requests = event.type === "input" && event.input.type === "request" ? [event.input.request] : [];
    return {
      requests,
      outputs: event.effects.filter((effect) => effect.type === "output").map(({ output }) => output),
    };
  },
  add: (history, { requests, outputs }) => outputs.reduce(withOutput, requests.reduce(withRequest, history)),
});

function withRequest(history: Operations, request: RegisterService["request"]): Operations {
  switch (request.type) {
    case "broadcast":
      return request.commands.reduce<Operations>(
        (before, { word }) => asked(before, writeOf(word), { type: "write", value: word }),
        history,
      );
    case "read":
      return asked(history, readOf(request.id), { type: "read" });
    case "snapshot":
    case "earlierSnapshot":
    case "changeMembership":
    case "transferLeadership":
    case "reportLoss":
      return history;
  }
}

/** A client that reuses a thread has given up the operation in progress. */
function asked(history: Operations, thread: string, operation: RegisterOperation<Word>): Operations {
  return invoked(givenUp(history, thread), thread, operation);
}

function withOutput(history: Operations, output: RegisterService["output"]): Operations {
  switch (output.type) {
    case "applied":
      return answered(history, writeOf(output.command.word), { type: "writeOk" });
    case "answer":
      return answered(history, readOf(output.id), { type: "readOk", value: output.answer });
    case "refused":
      return refused(history, output.request);
    case "unknown":
    case "restored":
      return history;
  }
}

/** Every node reports an applied write, and answers may arrive twice: only the first one counts. */
function answered(history: Operations, thread: string, result: RegisterResult<Word>): Operations {
  const isUnderWay = (history.threads[thread]?.inFlight ?? null) !== null;
  return isUnderWay ? returned(history, thread, result) : history;
}

/** A refusal contains the request as plain data. */
function refused(history: Operations, request: Plain): Operations {
  if (!isRecord(request)) return history;
  const { type, id, commands } = request;
  if (type === "read" && id !== undefined) return givenUp(history, readOf(id));
  if (type !== "broadcast" || !Array.isArray(commands)) return history;
  return commands
    .filter((command) => registerMachine.isCommand(command))
    .reduce<Operations>((before, { word }) => givenUp(before, writeOf(word)), history);
}

/** The history without the operation that `thread` has in progress, as if it had never started. */
function givenUp(history: Operations, thread: string): Operations {
  const known = history.threads[thread];
  if (known === undefined || known.inFlight === null) return history;
  const { [thread]: _, ...others } = history.threads;
  const { completed } = known;
  return {
    ...history,
    threads: completed.length === 0 ? others : { ...others, [thread]: { completed, inFlight: null } },
  };
}

/** The results of the completed reads. */
export function valuesRead(history: Operations): readonly Word[] {
  return Object.values(history.threads)
    .flatMap(({ completed }) => completed)
    .flatMap(({ result }) => (result.type === "readOk" ? [result.value] : []));
}

/** Whether all requests that were not refused have been answered. */
export function isAllAnswered(history: Operations): boolean {
  return Object.values(history.threads).every(({ inFlight }) => inFlight === null);
}

/** The name of a read's thread. It has a prefix, since a read's id may equal a written word. */
function readOf(id: Plain): string {
  return `read ${encode(id)}`;
}

function writeOf(word: string): string {
  return `write ${word}`;
}
