import { createHash } from "node:crypto";
import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { basename, dirname, resolve, sep } from "node:path";
import { fileURLToPath } from "node:url";
import { errorText } from "@quorate/core/words";
import type { Plugin } from "esbuild";
import { esbuild } from "../esbuild.ts";
import { EXIT, UserError } from "../exit.ts";
import { FINDING } from "../mutants/compile.ts";
import { hashesOf } from "./file-hashes.ts";
import type { FileHashes } from "./file-hashes.ts";
import { loadedAddons, loadedFiles, loadedPackageFiles } from "./loaded-files.ts";
import { AS_IN_NODE } from "./resolving.ts";
import { isInstalled } from "./shipped.ts";

/** The part of the checker that explores states. Installed packages contain it too. */
const ENGINE = fileURLToPath(new URL("../../src/run.ts", import.meta.url));

/** The checker's own libraries count by their versions, since their code would be half of the bundle. Those that a spec imports count by their code. */
const librariesByVersion = (engine: string): Plugin => ({
  name: "libraries-by-version",
  setup: (bundler) =>
    bundler.onResolve({ filter: /^(acorn|zod)$/ }, ({ path, importer }) => {
      if (!importer.startsWith(dirname(engine) + sep)) return undefined;
      const manifest = createRequire(importer).resolve(`${path}/package.json`);
      const { version } = JSON.parse(readFileSync(manifest, "utf8")) as { readonly version: string };
      return { path: `${path}@${version}`, external: true };
    }),
});

/**
 * A hash of some files, of everything that they use, and of the engine, which specs do not call. It does not depend on the folder
 * that they are in, or in which the command runs.
 *
 * @param purpose of the hash, for the message if a file can't be read
 * @param engine tests choose another one
 */
export async function hashOfSources(
  files: readonly string[],
  purpose: string,
  engine: string = ENGINE,
): Promise<string> {
  return (await readSources(files, purpose, engine)).hash;
}

/** A hash of the native addons that specs have loaded. These differ from machine to machine, so they are not among the sources. */
export function hashOfAddons(): string {
  const hash = createHash("sha256");
  for (const file of loadedAddons().toSorted()) hash.update(readFileSync(file));
  return hash.digest("hex");
}

export interface Sources {
  readonly hash: string;
  /** Without those of installed packages. */
  readonly files: FileHashes;
}

/** As `hashOfSources`, with the single files. */
export async function readSources(
  files: readonly string[],
  purpose: string,
  engine: string = ENGINE,
): Promise<Sources> {
  try {
    const bundle = await esbuild().build({
      ...FINDING,
      stdin: {
        contents: [...files, engine]
          .map((file, index) => `export * as s${index} from ${JSON.stringify(resolve(file))};`)
          .join("\n"),
        resolveDir: ".",
      },
      bundle: true,
      format: "esm",
      loader: { ".node": "empty" },
      plugins: [librariesByVersion(engine), AS_IN_NODE],
      metafile: true,
      // The names of files would stay in comments and in the names of modules.
      minify: true,
      // A spec may read the name of a class, and a module that esbuild does not find may use what no other one does.
      keepNames: true,
      treeShaking: false,
      legalComments: "none",
    });
    const inputs = Object.values(bundle.metafile.outputs).flatMap((output) => Object.entries(output.inputs));
    const bundled = new Set(inputs.flatMap(([file, { bytesInOutput }]) => (bytesInOutput > 0 ? [resolve(file)] : [])));
    // esbuild does not follow computed names, and drops imports that a package declares to be without effect.
    const loaded = await loadedFiles();
    const others = [...loaded, ...(await loadedPackageFiles(loaded))].filter((file) => !bundled.has(file));
    const codes = await Promise.all(others.map(async (file) => `${basename(file)}\0${await codeIn(file)}`));
    const texts = [bundle.outputFiles[0]?.text ?? "", ...codes.sort()];
    const own = [...Object.keys(bundle.metafile.inputs), ...others].filter((file) => !isInstalled(resolve(file)));
    return { hash: createHash("sha256").update(texts.join("\0")).digest("hex"), files: hashesOf(own) };
  } catch (error) {
    throw new UserError(
      EXIT.load,
      `The sources of ${files.join(", ")} can't be read for ${purpose}: ${errorText(error)}`,
    );
  }
}

/** Without comments, if it is a script. */
async function codeIn(file: string): Promise<string> {
  // A package may have more files than can be open at once.
  const text = readFileSync(file, "utf8");
  const options = { loader: "default", sourcefile: file, minifyWhitespace: true, logLevel: "silent" } as const;
  return esbuild()
    .transform(text, options)
    .then(
      ({ code }) => code,
      () => text,
    );
}
