import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { definitions, fixDefinitions } from "./definitions.ts";
import { plant } from "./fixture.ts";

test("definitions that differ from the .proto files are reported and mended", () => {
  const field = (name: string): string => `syntax = "proto3";\nmessage Range { bytes ${name} = 1; }\n`;
  const root = plant({
    "packages/node/src/api/proto/rpc.proto": field("range_end"),
    "packages/node/src/api/proto/definitions.json": "{}",
  });
  expect(definitions(root)).toMatchObject([{ file: "packages/node/src/api/proto/definitions.json" }]);

  fixDefinitions(root);
  expect(definitions(root)).toEqual([]);
  const written = readFileSync(join(root, "packages/node/src/api/proto/definitions.json"), "utf8");
  expect(JSON.parse(written)).toMatchObject({
    nested: { Range: { fields: { rangeEnd: { protoName: "range_end" } } } },
  });
});
