import { expect, onTestFinished, test } from "vitest";
import { WATCH_ERRORS } from "../errors.ts";
import { ApiClient } from "../testing/client.ts";
import { serve } from "../testing/serve.ts";

test("the watchers of all streams share their memory, and give it back when they end", async () => {
  const served = await serve({ watcherBytes: 30_000 });
  const client = new ApiClient(served.address);
  const [one, other] = [client.stream("Watch", "Watch"), client.stream("Watch", "Watch")];
  onTestFinished(async () => {
    other.cancel();
    client.close();
    await served.close();
  });
  const create = { create_request: { key: Buffer.alloc(10_000, "k") } };
  const answerTo = async (stream: typeof one, request: object): Promise<unknown> => {
    const count = stream.responses.length + 1;
    stream.send(request);
    await stream.take(count);
    return stream.responses.at(-1);
  };
  const accepted = { created: true, canceled: false };
  expect(await answerTo(one, create)).toMatchObject(accepted);
  expect(await answerTo(other, create)).toMatchObject({ canceled: true, cancel_reason: WATCH_ERRORS.noMemory });
  await answerTo(one, { cancel_request: { watch_id: 0 } });
  expect(await answerTo(one, create)).toMatchObject(accepted);
  one.cancel();
  await expect.poll(() => served.watches().streams).toBe(1);
  expect(await answerTo(other, create)).toMatchObject(accepted);
});
