import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";

/** The folder of a file's package, and its name, such as `zod` or `@grpc/grpc-js`. */
const PACKAGE = /^(?:.*\/)?node_modules\/((?:@[^/]+\/)?[^/]+)/;

/**
 * The licences of the packages whose files are part of a bundle.
 *
 * @param inputs as esbuild lists them, by their paths from `base`
 * @param bundle its name in the text
 * @throws Error if a package has none
 */
export function licencesOf(inputs: readonly string[], base: string, bundle: string): string {
  const paths = new Set(inputs.flatMap((file) => PACKAGE.exec(file)?.[0] ?? []));
  return [...paths].map((path) => licenceIn(path, base, bundle)).join("\n\n");
}

function licenceIn(path: string, base: string, bundle: string): string {
  const [, name = path] = PACKAGE.exec(path) ?? [];
  const folder = join(base, path);
  const file = existsSync(folder) ? readdirSync(folder).find((entry) => /^licen[cs]e/i.test(entry)) : undefined;
  if (file === undefined) throw new Error(`${name} is part of the command, but has no licence.`);
  return `${bundle} contains ${name}, whose licence is:\n\n${readFileSync(join(folder, file), "utf8")}`;
}
