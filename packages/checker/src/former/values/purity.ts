import { lastCall } from "../../values/purity.ts";

export * from "../../values/purity.ts";

export function functionCalled(): string {
  return lastCall.name;
}
