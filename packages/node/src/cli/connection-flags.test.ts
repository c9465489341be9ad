import { Command } from "commander";
import { afterEach, expect, test, vi } from "vitest";
import { addConnectionFlags, connectionOf } from "./connection-flags.ts";

afterEach(() => {
  vi.unstubAllEnvs();
});

function endpointsOf(text: string): readonly string[] {
  return connectionOf(addConnectionFlags(new Command()).parse(["--endpoints", text], { from: "user" })).endpoints;
}

test("an endpoint's port is at most 65535", () => {
  expect(endpointsOf("127.0.0.1:65535")).toEqual(["127.0.0.1:65535"]);
  expect(() => endpointsOf("127.0.0.1:2379,127.0.0.1:65536")).toThrow("it has to be host:port");
});

test("an empty variable counts as unset, unlike an empty flag", () => {
  const read = () => connectionOf(addConnectionFlags(new Command()).parse([], { from: "user" }));
  for (const name of ["ENDPOINTS", "CACERT", "CERT", "KEY"]) vi.stubEnv(`QUORATE_${name}`, "");
  expect(read()).toMatchObject({ endpoints: ["127.0.0.1:2379"], caFile: null, certFile: null, keyFile: null });
  expect(() => endpointsOf("")).toThrow("it has to be host:port");
  vi.stubEnv("QUORATE_CACERT", "ca.pem");
  expect(read().caFile).toBe("ca.pem");
});

test("a flag is not the value of another one", () => {
  const command = addConnectionFlags(new Command())
    .option("--learner")
    .parse(["--cacert", "--learner"], { from: "user" });
  expect(() => connectionOf(command)).toThrow("--cacert needs a value, but the flag --learner follows it.");
});

test("a scheme in capitals is read in lower case, which decides on TLS", () => {
  expect(endpointsOf("HTTPS://A:1,Http://b:1,HTTP:1")).toEqual(["https://A:1", "http://b:1", "HTTP:1"]);
});
