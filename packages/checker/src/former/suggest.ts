export { didYouMean } from "@quorate/core/words";
