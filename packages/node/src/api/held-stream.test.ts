import { expect, onTestFinished, test } from "vitest";
import { typeOf } from "./codec.ts";
import { serve } from "./testing/serve.ts";
import { framed } from "./transport/frames.ts";
import { ERROR, FLAG, frameOf, numberFrame, TYPE } from "./transport/h2/framing.ts";
import { blockOf } from "./transport/h2/hpack.ts";
import { data, headers, RawClient, requestBlock } from "./transport/h2/raw-client.ts";

const PATH = "/etcdserverpb.Watch/Watch";

test("a request that arrives together with the end of a held stream leaves no watcher behind", async () => {
  const served = await serve();
  const client = await RawClient.greet(Number(served.address.split(":")[1]));
  onTestFinished(() => {
    client.close();
    return served.close();
  });
  const request = typeOf("etcdserverpb.WatchRequest").encode({ createRequest: { key: Buffer.from("a") } });
  const create = framed(request.finish());
  const block = Buffer.concat([requestBlock(PATH), blockOf([["hasleader", "true"]])]);
  client.write(headers(1, PATH), frameOf(TYPE.headers, FLAG.endHeaders, 3, block), data(3, create, 0));
  await client.wait(TYPE.data, 3);
  // Streams that close together are told when the first of them is, and that is before the request is passed on.
  const cancel = (stream: number): Buffer => numberFrame(TYPE.rstStream, stream, ERROR.cancel);
  client.write(cancel(1), data(3, create, 0), cancel(3), headers(5, PATH), data(5, create, 0));
  await client.wait(TYPE.data, 5);
  expect(served.watches()).toEqual({ streams: 1, watchers: 1, slow: 0 });
});
