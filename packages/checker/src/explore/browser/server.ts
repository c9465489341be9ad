/** The page's requests to the command. */

import type { Place, PlaceRequest, Status } from "../messages.ts";

/** @throws Error with the command's reason */
export async function fetchPlace({ steps, at }: PlaceRequest): Promise<Place> {
  const response = await fetch("/api/place", {
    method: "POST",
    headers: { "content-type": "application/json" },
    body: JSON.stringify({ steps, at }),
  });
  if (!response.ok) throw new Error(await response.text());
  return (await response.json()) as Place;
}

/** Calls `onStatus` for each new status, and with null while the command does not answer. @returns a function that ends this */
export function followStatus(onStatus: (status: Status | null) => void): () => void {
  const events = new EventSource("/api/status");
  events.addEventListener("message", ({ data }) => onStatus(JSON.parse(String(data)) as Status));
  // The browser reports the end of each stream as an error, and connects again.
  let isEndExpected = false;
  events.addEventListener("end", () => (isEndExpected = true));
  events.addEventListener("error", () => {
    if (!isEndExpected) onStatus(null);
    isEndExpected = false;
  });
  return () => events.close();
}
