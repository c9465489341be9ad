import { once } from "node:events";
import { createServer } from "node:net";
import { hostToListenOn } from "../config/urls.ts";
import type { Address } from "../config/urls.ts";

/** @throws a listener's error (by rejection) if this process could not listen at the address */
export async function demandFree({ host, port }: Address): Promise<void> {
  const server = createServer((socket) => socket.destroy()).listen(port, hostToListenOn(host));
  await once(server, "listening");
  await once(server.close(), "close");
}
