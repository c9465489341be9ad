/** Watches of a member that stops. */

import { expect, onTestFinished, test } from "vitest";
import { put } from "../../store/testing/requests.ts";
import { ApiClient } from "../testing/client.ts";
import { serve } from "../testing/serve.ts";
import { useSlowClock } from "../testing/slow-clock.ts";

test("the delivery that is under way reaches the client before its stream ends", async () => {
  const served = await serve();
  const client = new ApiClient(served.address);
  onTestFinished(async () => {
    client.close();
    await served.close();
  });
  const watch = client.stream("Watch", "Watch");
  watch.send({ create_request: { key: Buffer.from("a") } });
  await watch.take(1);
  // The delivery then pauses before it has sent anything.
  useSlowClock();
  served.backend.apply([put("a", "last")]);
  await served.close();
  expect(await watch.ended()).toBe("UNAVAILABLE etcdserver: server stopped");
  expect(watch.responses).toMatchObject([{ created: true }, { events: [{ kv: { value: Buffer.from("last") } }] }]);
});
