/** The fields of the messages in `proto/`, as JSON needs them. */

import protobuf from "protobufjs/light.js";
import { typeOf } from "../codec.ts";

/** The types of fields in `proto/`. The default is the JSON of a value that is left out. */
const DEFAULTS = {
  bytes: '""',
  string: '""',
  bool: "false",
  int32: "0",
  uint32: "0",
  int64: '"0"',
  uint64: '"0"',
} as const;

type Scalar = keyof typeof DEFAULTS;

export type Value =
  | { readonly type: Scalar }
  | { readonly type: "enum"; readonly name: string; readonly names: ReadonlyMap<number, string> }
  | { readonly type: "message"; readonly shape: () => Shape };

export type Field = {
  /** As in the `.proto` file and in etcd's answers. */
  readonly name: string;
  /** As in a message in memory; requests may have either. */
  readonly key: string;
  readonly isRepeated: boolean;
  /** The name of its oneof, if it belongs to one. A message has at most one field of each. */
  readonly oneof?: string | undefined;
  readonly value: Value;
  /** The JSON of a value that is left out. Null for messages. */
  readonly omitted: string | null;
};

export type Shape = {
  /** The full name of the type. */
  readonly name: string;
  readonly byNumber: ReadonlyMap<number, Field>;
  readonly byName: ReadonlyMap<string, Field>;
};

const shapes = new Map<string, Shape>();

export function shapeOf(name: string): Shape {
  const known = shapes.get(name);
  if (known !== undefined) return known;
  const fields = typeOf(name).fieldsArray.map((field) => [field.id, fieldOf(field)] as const);
  const shape: Shape = {
    name,
    byNumber: new Map(fields),
    byName: new Map(fields.flatMap(([, field]) => [[field.name, field] as const, [field.key, field] as const])),
  };
  shapes.set(name, shape);
  return shape;
}

function fieldOf({ name: key, repeated, partOf, protoName, type, resolvedType }: protobuf.Field): Field {
  const name = protoName ?? key;
  const value = valueOf(type, resolvedType);
  return { name, key, isRepeated: repeated, oneof: partOf?.name, value, omitted: omittedOf(value) };
}

function valueOf(type: string, resolved: protobuf.Type | protobuf.Enum | null): Value {
  if (resolved instanceof protobuf.Enum) {
    const names = new Map(Object.entries(resolved.values).map(([name, number]) => [number, name]));
    return { type: "enum", name: enumNameOf(resolved), names };
  }
  if (resolved !== null) {
    const name = resolved.fullName.slice(1);
    return { type: "message", shape: () => shapeOf(name) };
  }
  if (isScalar(type)) return { type };
  throw new Error(`Fields of the type ${type} have no form in JSON yet.`);
}

/** As in etcd's errors: with an underscore after the message that has the enum. */
function enumNameOf({ name, parent, fullName }: protobuf.Enum): string {
  return parent instanceof protobuf.Type ? `${parent.fullName.slice(1)}_${name}` : fullName.slice(1);
}

function isScalar(type: string): type is Scalar {
  return Object.hasOwn(DEFAULTS, type);
}

function omittedOf(value: Value): string | null {
  if (value.type === "message") return null;
  return value.type === "enum" ? JSON.stringify(value.names.get(0)) : DEFAULTS[value.type];
}
