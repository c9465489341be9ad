import { mutants } from "@quorate/checker";
import { guardMutants } from "./guards.ts";

export default mutants(guardMutants);
