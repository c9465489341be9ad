/** The page: the past on the left, the present in the middle, and all that can happen next on the right. */

import { useCallback, useEffect, useMemo, useState } from "preact/hooks";
import type { VNode } from "preact";
import type { Place, Status } from "../messages.ts";
import { addressText, readAddress } from "./address.ts";
import type { Address } from "./address.ts";
import { Header } from "./header.tsx";
import { useKeys } from "./keys.ts";
import { NextSteps } from "./next-steps.tsx";
import { Notices, violationOn } from "./notices.tsx";
import { PathDrawing } from "./path-drawing.tsx";
import { Properties } from "./properties.tsx";
import { fetchPlace, followStatus } from "./server.ts";
import { StatePane } from "./state-pane.tsx";

/** The last answer, with the address that it belongs to. */
interface Answer {
  readonly address: Address;
  readonly place: Place;
  /** The hash of the state that the address led to at first; null if it has not led to one. */
  readonly due: string | null;
}

/** An address without a hash gets that of its first answer, and keeps it when the code changes. */
function answerOf(address: Address, place: Place, last: Answer | null): Answer {
  const known = address.state ?? (last?.address === address ? last.due : null);
  const found = place.missing === "" ? (place.state?.hash ?? null) : null;
  return { address, place, due: known ?? found };
}

export function App(): VNode {
  const [address, setAddress] = useState(() => readAddress(location.hash));
  const [answer, setAnswer] = useState<Answer | null>(null);
  const [fault, setFault] = useState("");
  const [status, setStatus] = useState<Status | null>(null);
  const [isConnected, setIsConnected] = useState(true);

  useEffect(() => {
    const read = (): void => setAddress(readAddress(location.hash));
    addEventListener("hashchange", read);
    return () => removeEventListener("hashchange", read);
  }, []);

  useEffect(
    () =>
      followStatus((next) => {
        // The last status stays while the command does not answer.
        if (next !== null) setStatus(next);
        setIsConnected(next !== null);
      }),
    [],
  );

  const version = status?.version ?? 0;
  useEffect(() => {
    // A command that runs again may have other code under the same version.
    if (version === 0 || !isConnected) return;
    let isWanted = true;
    fetchPlace(address).then(
      (place) => {
        if (!isWanted) return;
        setAnswer((last) => answerOf(address, place, last));
        setFault("");
      },
      (error: unknown) => {
        if (isWanted) setFault(error instanceof Error ? error.message : String(error));
      },
    );
    return () => {
      isWanted = false;
    };
  }, [address, version, isConnected]);

  const place = answer?.place ?? null;
  useEffect(() => {
    // The address gets the state's hash. It stays as it is while it names another state, or steps that are not possible.
    if (answer === null || answer.address.state !== null || answer.place.missing !== "") return;
    // A key may have led elsewhere since the answer was shown.
    if (addressText(readAddress(location.hash)) !== addressText(answer.address)) return;
    history.replaceState(null, "", addressText({ ...answer.address, state: answer.due }));
  }, [answer]);

  const names = useMemo(() => (place?.steps ?? []).map(({ id }) => id), [place]);
  const go = useCallback((steps: readonly string[], at: number | null = null): void => {
    location.hash = addressText({ steps: steps.filter((step) => step !== ""), at, state: null });
  }, []);
  /** Shows another state of the path. The steps after it stay. */
  const show = useCallback(
    (at: number): void => {
      if (at < 1 || at > names.length) return;
      go(names, at === names.length ? null : at);
    },
    [go, names],
  );
  const take = useCallback((id: string): void => go([...names.slice(0, place?.at ?? 0), id]), [go, names, place]);
  const { selected, filter, setFilter, found, searchField } = useKeys(place, show, take);

  if (status === null || place === null) {
    return <p class="waiting">{fault === "" ? "Loading the first state…" : fault}</p>;
  }
  const due = answer?.due ?? null;
  const isElsewhere = due !== null && place.state !== null && due !== place.state.hash;
  const path = names.filter((name) => name !== "");
  const { loop } = violationOn(path, status.search) ?? {};
  return (
    <>
      <Header
        status={status}
        address={addressText(answer?.address === address ? { ...address, state: due } : address)}
      />
      <Notices
        status={status}
        isConnected={isConnected}
        fault={fault}
        missing={place.missing}
        isElsewhere={isElsewhere && place.missing === ""}
        path={path}
        broken={(place.state?.standings ?? []).filter(({ mark }) => mark === "bad").map(({ name }) => name)}
        onJump={go}
      />
      <Properties standings={place.state?.standings ?? []} search={status.search} onJump={go} />
      <main>
        {/* A counterexample's path may end before its loop does, if not all of its steps can be walked. */}
        <PathDrawing place={place} loop={loop?.from === names.length - 1 ? loop.to : null} onShow={show} />
        <StatePane place={place} />
        <NextSteps
          place={place}
          found={found}
          selected={selected}
          filter={filter}
          searchField={searchField}
          onFilter={setFilter}
          onTake={take}
        />
      </main>
    </>
  );
}
