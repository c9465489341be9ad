import { flag, functionOf, integer, model, spec, value } from "@quorate/checker";
import { inWays } from "../../shared/in-ways.ts";
import { consistency, notCommitted, resourceManagers, stability } from "../transaction-commit/transactionCommit.ts";
import type { Rm, RmState, RmStates } from "../transaction-commit/transactionCommit.ts";

export default spec({
  about: "Two-phase commit whose transaction manager may crash after it has decided, with a backup that takes over.",
  parameters: {
    managers: integer("resource managers", { min: 1, max: 8, default: 3 }),
    rmMayFail: flag("one resource manager may fail", true),
    tmMayFail: flag("the transaction manager may fail, and then its backup takes over", true),
  },
  build: ({ managers, rmMayFail, tmMayFail }) => {
    const rms = resourceManagers(managers);
    /**
     * The number of ways in which TLC finds that a manager can commit. The source requires that each resource manager is
     * prepared or that any one has committed, so TLC combines the ways for each of them.
     */
    const waysToCommit = (rmState: RmStates<RmState | "failed">): number => {
      const committed = rms.filter((rm) => rmState[rm] === "committed").length;
      return rms.reduce((ways, rm) => ways * ((rmState[rm] === "prepared" ? 1 : 0) + committed), 1);
    };
    /**
     * The number of ways in which TLC finds that a manager can abort: one for each that has aborted or failed, if none has
     * committed.
     */
    const waysToAbort = (rmState: RmStates<RmState | "failed">): number => {
      if (!notCommitted(rms, rmState)) return 0;
      return rms.filter((rm) => rmState[rm] === "aborted" || rmState[rm] === "failed").length;
    };

    return model(
      {
        rmState: functionOf<Rm, RmState | "failed">(rms, "working"),
        // The transaction manager's state as visible to others: its decision, until it fails and is hidden.
        tmState: value<"init" | "commit" | "abort" | "hidden">("init"),
        // The algorithm's labels. In the source, all three are in one function, pc.
        rmPc: functionOf<Rm, "RS" | "Done">(rms, "RS"),
        tmPc: value<"TS" | "TC" | "F1" | "TA" | "F2" | "Done">("TS"),
        btmPc: value<"BTS" | "BTC" | "BTA" | "Done">("BTS"),
      },
      {
        actions: (action) => ({
          ts: action((s) => {
            if (s.tmPc !== "TS") return undefined;
            return [
              ...inWays(waysToCommit(s.rmState), { tmPc: "TC" as const }),
              ...inWays(waysToAbort(s.rmState), { tmPc: "TA" as const }),
            ];
          }),
          tc: action((s) => (s.tmPc === "TC" ? { tmState: "commit", tmPc: "F1" } : undefined)),
          f1: action((s) => {
            if (s.tmPc !== "F1") return undefined;
            return tmMayFail ? { tmState: "hidden", tmPc: "Done" } : { tmPc: "Done" };
          }),
          ta: action((s) => (s.tmPc === "TA" ? { tmState: "abort", tmPc: "F2" } : undefined)),
          f2: action((s) => {
            if (s.tmPc !== "F2") return undefined;
            return tmMayFail ? { tmState: "hidden", tmPc: "Done" } : { tmPc: "Done" };
          }),
          // The backup can't see the decision. It only sees that the manager is hidden, and the states of the resource
          // managers.
          bts: action((s) => {
            if (s.btmPc !== "BTS") return undefined;
            if (s.tmState !== "hidden") return undefined;
            return [
              ...inWays(waysToCommit(s.rmState), { btmPc: "BTC" as const }),
              ...inWays(waysToAbort(s.rmState), { btmPc: "BTA" as const }),
            ];
          }),
          btc: action((s) => (s.btmPc === "BTC" ? { tmState: "commit", btmPc: "Done" } : undefined)),
          bta: action((s) => (s.btmPc === "BTA" ? { tmState: "abort", btmPc: "Done" } : undefined)),
          // One step of a resource manager: it prepares, decides or fails, if possible, until it is done.
          rs: action({ rm: rms }, (s, { rm }) => {
            if (s.rmPc[rm] !== "RS") return undefined;
            const state = s.rmState[rm];
            if (state !== "working" && state !== "prepared") return { rmPc: { [rm]: "Done" } };
            const mayFail = rmMayFail && !rms.some((other) => s.rmState[other] === "failed");
            // It aborts because it is working, or because it was told to: two ways, if both are true.
            const waysToAbortAlone = (state === "working" ? 1 : 0) + (s.tmState === "abort" ? 1 : 0);
            return [
              ...inWays(state === "working" ? 1 : 0, { rmState: { [rm]: "prepared" as const } }),
              ...inWays(s.tmState === "commit" ? 1 : 0, { rmState: { [rm]: "committed" as const } }),
              ...inWays(waysToAbortAlone, { rmState: { [rm]: "aborted" as const } }),
              mayFail ? { rmState: { [rm]: "failed" as const } } : {},
            ];
          }),
          terminating: action((s) => {
            const done = s.tmPc === "Done" && s.btmPc === "Done" && rms.every((rm) => s.rmPc[rm] === "Done");
            return done ? {} : undefined;
          }),
        }),
        symmetry: { interchangeable: [rms] },
        always: { consistency: (s) => consistency(rms, s.rmState) },
        step: { stability: (before, after) => stability(rms, before.rmState, after.rmState) },
        sometimes: {
          committed: (s) => !notCommitted(rms, s.rmState),
          abortAgreement: (s) => rms.every((rm) => s.rmState[rm] === "aborted"),
          ...(tmMayFail && {
            backupCommits: (s: { readonly btmPc: string }) => s.btmPc === "BTC",
            backupAborts: (s: { readonly btmPc: string }) => s.btmPc === "BTA",
          }),
        },
      },
    );
  },
});
