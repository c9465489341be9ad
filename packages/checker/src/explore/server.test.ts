import { get, request } from "node:http";
import type { IncomingMessage, OutgoingHttpHeaders } from "node:http";
import { text } from "node:stream/consumers";
import { afterAll, beforeAll, expect, test } from "vitest";
import type { Place, Status } from "./messages.ts";
import { NOT_SEARCHED } from "./search.ts";
import { serve } from "./server.ts";
import type { Served } from "./server.ts";

const status: Status = {
  title: "a model",
  about: "",
  command: "",
  version: 1,
  changed: "",
  fault: "",
  search: NOT_SEARCHED,
};
const place = { at: 7 } as Place;
let listeners = 0;
const session = {
  status,
  listen: () => {
    listeners++;
    return () => listeners--;
  },
  place: ({ steps }: { readonly steps: readonly string[] }) =>
    steps.includes("wrong") ? Promise.reject(new Error("No such state.")) : Promise.resolve(place),
};
const assets = new Map([["/", { type: "text/html", content: "<p>The page</p>" }]]);

let served: Served;
beforeAll(async () => {
  served = await serve(session, assets, 0);
});
afterAll(() => served.close());

interface Answer {
  readonly code: number | undefined;
  readonly headers: { readonly [name: string]: string | readonly string[] | undefined };
  readonly body: string;
}

function ask(path: string, headers: OutgoingHttpHeaders, body?: string, host = "127.0.0.1"): Promise<Answer> {
  return new Promise((resolve, reject) => {
    const method = body === undefined ? "GET" : "POST";
    request({ host, port: served.port, path, method, headers }, (response) => {
      text(response).then(
        (content) => resolve({ code: response.statusCode, headers: response.headers, body: content }),
        reject,
      );
    })
      .on("error", reject)
      .end(body);
  });
}

test("the page may load nothing from elsewhere, and no other page may read it", async () => {
  const { code, headers, body } = await ask("/", {});
  expect([code, body]).toEqual([200, "<p>The page</p>"]);
  expect(headers["content-security-policy"]).toContain("default-src 'none'; script-src 'self'");
  expect(headers["access-control-allow-origin"]).toBeUndefined();
  expect((await ask("/nothing", {})).code).toBe(404);
});

test.each([
  ["localhost", 200],
  ["localhost:80", 200],
  ["127.0.0.1:80", 200],
  ["[::1]:80", 200],
  ["example.com", 403],
  ["localhost.example.com", 403],
  ["127.0.0.1.example.com:80", 403],
])("a request for the host %s gets the code %i", async (host, code) => {
  expect((await ask("/", { host })).code).toBe(code);
});

test("a state is sent for a path, and the reason if there is none", async () => {
  const json = { "content-type": "application/json" };
  const answers = await Promise.all([
    ask("/api/place", json, `{"steps":["a"],"at":null}`),
    ask("/api/place", json, `{"steps":["wrong"],"at":null}`),
    ask("/api/place", json, `{"steps":"a"}`),
    ask("/api/place", json, `{`),
    // A page from elsewhere can send this type without being asked first.
    ask("/api/place", { "content-type": "text/plain" }, `{"steps":["a"],"at":null}`),
  ]);
  expect(answers.map(({ code }) => code)).toEqual([200, 422, 400, 400, 415]);
  expect(answers[0]?.body).toBe(`{"at":7}`);
  expect(answers[1]?.body).toBe("No such state.");
});

test("a fifth stream of the status ends at once, until another one is closed", async () => {
  const open = () =>
    new Promise<IncomingMessage>((resolve) => void get(`http://127.0.0.1:${served.port}/api/status`, resolve));
  const streams = [await open(), await open(), await open(), await open()];
  expect(await text(await open())).toMatch(/"a model".*event: end/s);
  streams[0]?.destroy();
  await expect.poll(() => listeners).toBe(3);
  streams.push(await open());
  expect(listeners).toBe(4);
  for (const stream of streams) stream.destroy();
});

test("a port that is taken is an error for the user", async () => {
  await expect(serve(session, assets, served.port)).rejects.toThrow(`Port ${served.port} is taken.`);
});
