/** All methods of `proto/`, and messages with a value in every field. */

import { readFileSync } from "node:fs";
import protobuf from "protobufjs/light.js";

const all = protobuf.Root.fromJSON(
  JSON.parse(readFileSync(new URL("../proto/definitions.json", import.meta.url), "utf8")),
);

type NamedTypes = readonly [service: string, method: string, request: protobuf.Type, response: protobuf.Type];

function servicesIn(scope: protobuf.NamespaceBase): readonly protobuf.Service[] {
  return scope.nestedArray.flatMap((nested) => {
    if (nested instanceof protobuf.Service) return [nested];
    return nested instanceof protobuf.Namespace ? servicesIn(nested) : [];
  });
}

/** A message with a value in every field, and messages within it down to `depth`. With `choice`, each oneof has only that field. */
export function filled(type: protobuf.Type, depth: number, choice?: number): object {
  const fields = type.fieldsArray.flatMap((field) => {
    const { resolvedType, partOf } = field.resolve();
    if (choice !== undefined && partOf !== null && partOf.oneof[choice % partOf.oneof.length] !== field.name) return [];
    if (resolvedType instanceof protobuf.Type && depth === 0) return [];
    const value = resolvedType instanceof protobuf.Type ? filled(resolvedType, depth - 1, choice) : simple(field);
    return [[field.name, field.repeated ? [value, value] : value]];
  });
  return Object.fromEntries(fields);
}

function simple({ type }: protobuf.Field): unknown {
  if (type === "string") return "text";
  if (type === "bytes") return Buffer.from("bytes");
  return type === "bool" ? true : 1;
}

export const methods: readonly NamedTypes[] = servicesIn(all).flatMap((service) =>
  service.methodsArray.map(({ name, requestType, responseType }) => {
    const scope = service.parent ?? all;
    return [service.fullName.slice(1), name, scope.lookupType(requestType), scope.lookupType(responseType)] as const;
  }),
);
