/** A node of `running` would restart as the leader that it was, without an election. */

import { run } from "@quorate/checker";
import { setting } from "@quorate/checker/src/catalog/settings.ts";
import { expect, test } from "vitest";
import views from "../viewstamped-replication/views/spec.ts";
import epochs from "../zab/epochs/spec.ts";

test.each([
  [epochs, {}],
  [views, {}],
  [views, { disks: "lost", clients: 1, persistence: "asynchronous" }],
])("a spec that begins with a leader lets nodes restart from their disks: %#", async (spec, given) => {
  const subject = spec.build(setting(spec, null, "", { crashes: 1, ...given }).parameters);
  expect(await run(subject, { depthMax: 6 })).toMatchObject({ verdict: "incomplete", limit: "max-depth", depth: 6 });
});
