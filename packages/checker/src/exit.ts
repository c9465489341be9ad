/** The command's exit codes, which follow TLC's. */
export const EXIT = {
  ok: 0,
  /** A limit ended the search, and no violation was found. */
  incomplete: 2,
  /** Counts differ from the manifest, a `sometimes` was never reached, or a mutant survived. */
  expectation: 10,
  deadlock: 11,
  safety: 12,
  /** The command line is wrong. */
  usage: 64,
  /** A step, an observer or a property threw, or is not pure; or the model assumes what is not so. */
  evaluation: 75,
  /** A spec, a manifest or a trace could not be loaded. */
  load: 150,
  system: 153,
} as const;

export type ExitCode = (typeof EXIT)[keyof typeof EXIT];

/** The most serious first: a run of several models exits with the most serious code. */
const GRAVITY: readonly ExitCode[] = [
  EXIT.system,
  EXIT.load,
  EXIT.evaluation,
  EXIT.safety,
  EXIT.deadlock,
  EXIT.expectation,
  EXIT.incomplete,
  EXIT.usage,
  EXIT.ok,
];

/** The most serious of several exit codes; `ok` if there are none. */
export function gravest(codes: readonly ExitCode[]): ExitCode {
  return GRAVITY.find((code) => codes.includes(code)) ?? EXIT.ok;
}

/** An error in the user's input. Only its message is printed. */
export class UserError extends Error {
  readonly exitCode: ExitCode;

  constructor(exitCode: ExitCode, message: string) {
    super(message);
    this.exitCode = exitCode;
  }
}
