export { PropertyEvaluator as Judge, UNREMARKABLE } from "../../engine/property-evaluator.ts";
export type { Judgement } from "../../engine/property-evaluator.ts";
