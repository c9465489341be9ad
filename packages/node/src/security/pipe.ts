import { constants, openSync } from "node:fs";
import { Socket } from "node:net";

/**
 * Waits for a writer of the pipe at `path`, and reads all that it writes. `readFile` would wait in a thread, and a process can't exit
 * until that returns.
 *
 * @throws an error of the system, or an AbortError once `signal` is aborted (by rejection)
 */
export async function readPipe(path: string, signal?: AbortSignal): Promise<string> {
  const fd = openSync(path, constants.O_RDONLY | constants.O_NONBLOCK);
  const pipe = new Socket({ fd, readable: true, writable: false, signal }).setEncoding("utf8");
  let text = "";
  for await (const piece of pipe) text += String(piece);
  return text;
}
