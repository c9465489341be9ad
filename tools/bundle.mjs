// Puts sources and all that they import together with esbuild, so that they behave as they would in Node.
// `bundle.d.mts` describes the functions.
import { existsSync, readFileSync, realpathSync, writeFileSync } from "node:fs";
import { dirname, join, posix, relative, sep } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
import { build } from "esbuild";
import { sourceOf } from "./build-record.cjs";

const ROOT = fileURLToPath(new URL("..", import.meta.url));

/** These find files of their own by their place. */
const NOT_BUNDLED = ["esbuild", "fast-check", "tsx"];

/** Sources, and the files of packages that find others by their place. */
const PLACED = /\.ts$|[/\\]lmdb[/\\][a-z-]+\.js$/;

/** Node prints the line of an error that nothing has caught. */
const LINE_MAX = 200;

const MODULES = {
  format: "esm",
  splitting: true,
  outExtension: { ".js": ".mjs" },
  // Packages in the older format use `require`.
  banner: {
    js: `import { createRequire as requireOf } from "node:module"; const require = requireOf(import.meta.url);`,
  },
};

/** A function, as `packages/node/bin/stored-code.cjs` calls it. Comments and spaces take time at each start. */
const SCRIPT = {
  format: "cjs",
  outExtension: { ".js": ".cjs" },
  minifyWhitespace: true,
  lineLimit: LINE_MAX,
  // Node has no stable way for a script to import modules. `require` loads them too.
  supported: { "dynamic-import": false },
  // Node has getters for these globals, which V8 would call at each use.
  banner: {
    js: `(function (require, module, exports, placeOf) { "use strict"; const { Buffer, performance, process } = globalThis;`,
  },
  footer: { js: "})" },
};

export async function bundleModules(options) {
  const placeOf = (path) => JSON.stringify({ url: pathToFileURL(path).href, filename: path, dirname: dirname(path) });
  const metafile = await bundle(options, MODULES, placeOf);
  for (const [file, { entryPoint }] of Object.entries(metafile.outputs)) {
    if (entryPoint?.startsWith("specs/")) dropIndirectImports(file, metafile.outputs);
  }
  return metafile;
}

/**
 * esbuild lets a source's module import each shared file, also those that others import for it. That fixes their order, on which no spec
 * depends, and Node would have to look up thousands of them. Spaces take their place, so that sizes and maps stay right.
 */
function dropIndirectImports(file, outputs) {
  const importsOf = (path) =>
    outputs[path].imports.flatMap((other) =>
      other.kind === "import-statement" && !other.external ? [other.path] : [],
    );
  const indirect = new Set(importsOf(file).flatMap(importsOf));
  // A set's loop also visits what is added during it.
  for (const path of indirect) for (const other of importsOf(path)) indirect.add(other);
  const code = readFileSync(join(ROOT, file), "utf8").replaceAll(/^import "(\.[^"]+)";$/gm, (line, path) =>
    indirect.has(posix.join(file, "..", path)) ? " ".repeat(line.length) : line,
  );
  writeFileSync(join(ROOT, file), code);
}

export async function bundleScript(options) {
  const { base, folder, sources } = options;
  const script = dirname(join(folder, relative(base, sources[0])));
  const placeOf = (path) => `placeOf(${JSON.stringify(relative(script, path).split(sep).join("/"))})`;
  return await bundle(options, SCRIPT, placeOf);
}

export async function bundleEngine(options) {
  const metafile = await bundleScript(options);
  const { withPlainFields } = await import("./plain-fields.mjs");
  const [file, output] = Object.entries(metafile.outputs).find(([, { entryPoint }]) => entryPoint !== undefined);
  const script = withPlainFields(readFileSync(join(ROOT, file), "utf8"));
  writeFileSync(join(ROOT, file), script);
  output.bytes = Buffer.byteLength(script);
  return metafile;
}

async function bundle({ sources, base, folder, texts = new Map(), external = [], edit = unedited }, form, placeOf) {
  const { metafile } = await build({
    absWorkingDir: ROOT,
    entryPoints: [...sources],
    outdir: folder,
    outbase: base,
    bundle: true,
    platform: "node",
    target: "node26",
    external: [...NOT_BUNDLED, ...external],
    minifySyntax: true,
    ...form,
    sourcemap: true,
    sourcesContent: false,
    metafile: true,
    logLevel: "silent",
    define: { "import.meta": "importMeta" },
    plugins: [asInNode(texts, placeOf, edit)],
    // The options above are all that counts.
    tsconfigRaw: {},
  });
  return metafile;
}

const unedited = (source) => source;

const asInNode = (texts, placeOf, edit) => ({
  name: "as-in-node",
  setup(bundler) {
    // Node finds the names that a package in the older format exports, esbuild does not.
    bundler.onResolve({ filter: /^[^./#]/ }, ({ kind, path }) =>
      kind === "dynamic-import" && !path.startsWith("@quorate/") ? { path, external: true } : undefined,
    );
    // In TypeScript, `./a.js` means `./a.ts`, even if a compiled file lies beside it.
    bundler.onResolve({ filter: /^\..*\.[cm]?jsx?$/ }, ({ path, importer, resolveDir }) => {
      const source = sourceOf(join(resolveDir, path));
      return /\.[cm]?tsx?$/.test(importer) && existsSync(source) ? { path: realpathSync(source) } : undefined;
    });
    bundler.onLoad({ filter: PLACED }, ({ path }) => {
      const source = readFileSync(path, "utf8");
      texts.set(relative(ROOT, path), source);
      // A source finds other files by its place. This is on the first line, so that all lines keep their numbers.
      const prefix = source.includes("import.meta") ? `const importMeta = ${placeOf(path)}; ` : "";
      return { contents: prefix + edit(source, path), loader: path.endsWith(".ts") ? "ts" : "js" };
    });
  },
});
