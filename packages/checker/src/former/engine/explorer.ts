export * from "../../engine/explorer.ts";
export { emptyCursor } from "../../engine/system.ts";
