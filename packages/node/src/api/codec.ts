/** Converts messages to and from bytes. protobufjs generates the code for both from `proto/definitions.json`. */

import { readFileSync } from "node:fs";
// The whole package would also parse `.proto` files.
import { errorText } from "@quorate/core/words";
import protobuf from "protobufjs/light.js";
import { allowNesting } from "./nesting.ts";
import { CODE, StatusError } from "./status.ts";

allowNesting(protobuf);

/** The content of the other files in `proto/`. `npm run fix` writes it. */
const definitions: protobuf.INamespace = JSON.parse(
  readFileSync(new URL("./proto/definitions.json", import.meta.url), "utf8"),
);

/** The types that have been used. Most clients need few of them, and all together would take a twentieth of a member's start. */
const used = new protobuf.Root();

/** As in etcd, a name or password need not be UTF-8. */
const ANY_TEXT = { features: { utf8_validation: "NONE" } };

export type Decode<Message> = (bytes: Uint8Array) => Message;
export type Encode<Message> = (message: Message) => Uint8Array;

/** The decoder for the type `name` in `proto/`. The caller must make sure that `Message` matches that type. */
function decoder<Message extends object>(name: string): Decode<Message> {
  let type: protobuf.Type | null = null;
  return (bytes) => {
    type ??= typeOf(name);
    try {
      // Types don't exist at run time; only the name selects the right one.
      return type.decode(bytes) as Message;
    } catch (error) {
      throw new StatusError({ code: CODE.internal, message: `grpc: error unmarshalling request: ${errorText(error)}` });
    }
  };
}

/** The encoder for the type `name` in `proto/`. */
export function encoder<Message extends object>(name: string): Encode<Message> {
  let type: protobuf.Type | null = null;
  return (message) => {
    type ??= typeOf(name);
    return type.encode(message).finish();
  };
}

/** The decoder for a method's requests and the encoder for its responses. */
export function codecOf<Request extends object, Response extends object>(
  service: string,
  method: string,
): { readonly decode: Decode<Request>; readonly encode: Encode<Response> } {
  const { request, response } = typesOf(service, method);
  return { decode: decoder(request), encode: encoder(response) };
}

/** The names of a method's types, and whether it receives more than one request. */
export function typesOf(
  service: string,
  method: string,
): { readonly request: string; readonly response: string; readonly hasManyRequests: boolean } {
  const found = definitionOf(service);
  const types = found !== undefined && "methods" in found ? found.methods[method] : undefined;
  if (types === undefined) throw new Error(`No file in proto/ has a method ${method} of ${service}.`);
  const scope = scopeOf(service);
  return {
    request: fullName(scope, types.requestType),
    response: fullName(scope, types.responseType),
    hasManyRequests: types.requestStream === true,
  };
}

/** The type `name` in `proto/`, with all that it refers to. */
export function typeOf(name: string): protobuf.Type {
  use(name);
  return used.resolveAll().lookupType(name);
}

/** Adds what has this name to `used`, with all that it refers to. */
function use(name: string): void {
  const definition = definitionOf(name);
  // Simple types have no definition, and those within a message come with it.
  if (definition === undefined || used.lookup(name) !== null) return;
  const scope = scopeOf(name);
  used.define(scope).addJSON({ [name.slice(scope.length + 1)]: { ...definition, options: ANY_TEXT } });
  if (!("fields" in definition)) return;
  for (const { type } of Object.values(definition.fields)) use(fullName(scope, type));
}

function definitionOf(name: string): protobuf.AnyNestedObject | undefined {
  let found: protobuf.AnyNestedObject | undefined = definitions;
  for (const part of name.split("."))
    found = found !== undefined && "nested" in found ? found.nested?.[part] : undefined;
  return found;
}

/** The package of a type or service. */
function scopeOf(name: string): string {
  return name.slice(0, name.lastIndexOf("."));
}

/** Names from the same package may be short. */
function fullName(scope: string, name: string): string {
  return name.includes(".") ? name : `${scope}.${name}`;
}

// Most clients begin with these methods, and should not wait for the types.
for (const name of ["RangeRequest", "RangeResponse", "PutRequest", "PutResponse"]) use(`etcdserverpb.${name}`);
used.resolveAll();
