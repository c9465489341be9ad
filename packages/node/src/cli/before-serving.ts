/**
 * Sets V8 up before a member's modules are loaded, since loading them would enlarge the space for new objects and cause a second full
 * collection. Node's own modules come first: once a setting of V8 has changed, Node can't use their compiled form.
 */

import { createRequire } from "node:module";
import { tuneCollector, useSmallPool } from "../memory.ts";

/** Those that libraries, or Node itself, would load later. A bundler would leave out imports of them. */
const OF_NODE = ["assert", "cluster", "dns", "http", "https", "os", "worker_threads"];

export function beforeServing(): void {
  const require = createRequire(import.meta.url);
  for (const name of OF_NODE) require(`node:${name}`);
  tuneCollector();
  useSmallPool();
}
