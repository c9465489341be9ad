/** Small libraries in C, which members load before the C library (LD_PRELOAD). */

import { execFileSync } from "node:child_process";
import { basename, join } from "node:path";
import { fileURLToPath } from "node:url";

/** Why members can't load such a library on this machine; null if they can. */
export function libraryComplaint(): string | null {
  if (process.platform !== "linux") return "only Linux loads the library that stands between a member and its disk";
  try {
    // A compiler can be installed without the C library's headers.
    execFileSync("cc", ["-E", "-x", "c", "-"], { input: "#include <dlfcn.h>\n", stdio: ["pipe", "ignore", "ignore"] });
    return null;
  } catch {
    return "there is no C compiler with the C library's headers; on Debian and Ubuntu: apt-get install gcc libc6-dev";
  }
}

/** Writes the library to `directory`, and returns its path. */
export function compileLibrary(source: URL, directory: string): string {
  const file = fileURLToPath(source);
  const library = join(directory, `${basename(file, ".c")}.so`);
  execFileSync("cc", ["-shared", "-fPIC", "-O2", "-o", library, file, "-ldl", "-lpthread"]);
  return library;
}
