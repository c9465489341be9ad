export { keepEngineWarm as keepEngine } from "../keep-engine-warm.ts";
