import { errorText } from "@quorate/core/words";

/** A state space that can't be explored, or whose result can't be shown. A function that fails in the search gives a result instead. */
export class SubjectError extends Error {
  override readonly name = "SubjectError";
  /** Whether it could not be set up; otherwise its states turned out to be wrong. */
  readonly isUnusable: boolean;

  constructor(message: string, isUnusable: boolean, cause?: unknown) {
    super(message, { cause });
    this.isUnusable = isUnusable;
  }
}

/** Does work that sets a state space up. @throws SubjectError for each error in it */
export function settingUp<T>(work: () => T): T {
  try {
    return work();
  } catch (error) {
    throw new SubjectError(`it can't be set up: ${reasonOf(error)}`, true, error);
  }
}

/** An error's message, to be continued. */
export function reasonOf(error: unknown): string {
  return errorText(error).replace(/\.$/, "");
}
