/** Turns the arguments of `quorate serve` into a member's options. */

import { loadOptions } from "../config/load.ts";
import type { Sources } from "../config/load.ts";
import { ConfigError } from "../config/problems.ts";
import { EXIT, listed, UserError } from "../exit.ts";
import { protocolNames } from "../protocols/load.ts";
import type { ServeWords } from "./serve-flags.ts";

/** @throws UserError for unknown words, which are wrong usage, and ConfigError for wrong values */
export function serveOptions(words: ServeWords, environment: Sources["environment"]): ReturnType<typeof loadOptions> {
  try {
    return loadOptions({ purpose: "serve", ...words, environment, protocols: protocolNames });
  } catch (error) {
    if (error instanceof ConfigError && words.problems.length > 0)
      throw new UserError(EXIT.usage, listed(error.problems));
    throw error;
  }
}
