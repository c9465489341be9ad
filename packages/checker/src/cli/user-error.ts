import { UserError } from "../exit.ts";

/** As in the gate, a fault of one model is that model's result, so that it does not hide the results of all others. */
export function userErrorAsResult(error: unknown): UserError {
  if (error instanceof UserError) return error;
  throw error;
}
