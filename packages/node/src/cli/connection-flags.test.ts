import { Command } from "commander";
import { expect, test } from "vitest";
import { addConnectionFlags, connectionOf } from "./connection-flags.ts";

function endpointsOf(text: string): readonly string[] {
  return connectionOf(addConnectionFlags(new Command()).parse(["--endpoints", text], { from: "user" })).endpoints;
}

test("an endpoint's port is at most 65535", () => {
  expect(endpointsOf("127.0.0.1:65535")).toEqual(["127.0.0.1:65535"]);
  expect(() => endpointsOf("127.0.0.1:2379,127.0.0.1:65536")).toThrow("it has to be host:port");
});
