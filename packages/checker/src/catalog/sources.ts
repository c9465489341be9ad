import { createHash } from "node:crypto";
import { resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { errorText } from "@quorate/core/words";
import { esbuild } from "../esbuild.ts";
import { EXIT, UserError } from "../exit.ts";
import { FINDING, MISSING_PACKAGES } from "../mutants/compile.ts";

/** The part of the checker that explores states. Installed packages contain it too. */
const ENGINE = fileURLToPath(new URL("../../src/run.ts", import.meta.url));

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
      plugins: [MISSING_PACKAGES],
      // The names of files would stay in comments and in the names of modules.
      minify: true,
      legalComments: "none",
    });
    return createHash("sha256")
      .update(bundle.outputFiles[0]?.contents ?? "")
      .digest("hex");
  } catch (error) {
    throw new UserError(
      EXIT.load,
      `The sources of ${files.join(", ")} can't be read for ${purpose}: ${errorText(error)}`,
    );
  }
}
