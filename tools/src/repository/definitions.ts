import { existsSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { isDeepStrictEqual } from "node:util";
import protobuf from "protobufjs";
import type { Problem } from "./problem.ts";

const FOLDER = "packages/node/src/api/proto";
const FILE = `${FOLDER}/definitions.json`;

/** Members read this file in place of the `.proto` files beside it, since parsing those would take a tenth of their start. */
export function definitions(root: string): readonly Problem[] {
  if (!existsSync(join(root, FOLDER))) return [];
  const found: unknown = existsSync(join(root, FILE)) ? JSON.parse(readFileSync(join(root, FILE), "utf8")) : null;
  if (isDeepStrictEqual(found, contentOf(join(root, FOLDER)))) return [];
  return [{ file: FILE, message: "differs from the .proto files beside it: npm run fix" }];
}

/** Writes the file again if it is outdated. */
export function fixDefinitions(root: string): void {
  if (definitions(root).length === 0) return;
  writeFileSync(join(root, FILE), JSON.stringify(contentOf(join(root, FOLDER))));
}

function contentOf(folder: string): unknown {
  const parsed = new protobuf.Root();
  parsed.resolvePath = (_origin, target) => join(folder, target);
  parsed.loadSync(readdirSync(folder).filter((file) => file.endsWith(".proto"))).resolveAll();
  // Without fields that are undefined.
  return JSON.parse(JSON.stringify(parsed.toJSON()));
}
