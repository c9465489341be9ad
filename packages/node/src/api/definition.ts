/** The services' definitions for clients that use `@grpc/grpc-js`. */

import { createRequire } from "node:module";
import { fileURLToPath } from "node:url";
import { loadPackageDefinition } from "@grpc/grpc-js";
import type { ServiceDefinition } from "@grpc/grpc-js";
import { loadSync } from "@grpc/proto-loader";
import { allowNesting } from "./nesting.ts";

type Definition = {
  readonly [
    service in "KV" | "Watch" | "Lease" | "Cluster" | "Maintenance" | "Auth" | "Sessions" | "Operator"
  ]: ServiceDefinition;
};

/**
 * The definitions of `proto/rpc.proto` and `proto/quorate.proto`: field names as in the files, 64-bit numbers as decimal
 * digits, enums by name, and default values included.
 */
export function loadDefinition(): Definition {
  // The loader has its own version of protobufjs.
  const loader = createRequire(import.meta.url).resolve("@grpc/proto-loader");
  allowNesting(createRequire(loader)("protobufjs"));
  const directory = fileURLToPath(new URL("proto", import.meta.url));
  const loaded = loadPackageDefinition(
    loadSync(["rpc.proto", "quorate.proto"], {
      includeDirs: [directory],
      keepCase: true,
      longs: String,
      enums: String,
      defaults: true,
      oneofs: true,
      arrays: true,
    }),
  );
  const service = (name: string, of = "etcdserverpb"): ServiceDefinition => {
    const scope = loaded[of];
    const found = scope !== undefined && name in scope ? Reflect.get(scope, name) : undefined;
    if (typeof found !== "function" || !("service" in found)) throw new Error(`There is no service ${of}.${name}.`);
    return found.service as ServiceDefinition;
  };
  return {
    KV: service("KV"),
    Watch: service("Watch"),
    Lease: service("Lease"),
    Cluster: service("Cluster"),
    Maintenance: service("Maintenance"),
    Auth: service("Auth"),
    Sessions: service("Sessions", "quorate"),
    Operator: service("Operator", "quorate"),
  };
}
