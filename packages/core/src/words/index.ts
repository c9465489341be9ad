/** `@quorate/core/words`: parts of error messages. */

export { didYouMean, distance } from "./did-you-mean.ts";
export { errorText } from "./error-text.ts";
