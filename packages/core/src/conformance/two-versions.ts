/** The suite runs with the user's fast-check. Version 4 does its work at once, and version 5 returns promises. */

import * as fc from "fast-check";

/** What a check returns: a promise with fast-check 5, and nothing with 4. */
export type Checked = ReturnType<typeof fc.sample> extends Promise<unknown> ? Promise<void> : void;

/** `fc.assert`, with the property's error in the report: not every test runner prints an error's cause. */
export function assertProperty<T>(property: fc.Property<T>, parameters: fc.Parameters<unknown>): Checked {
  const report = { includeErrorInReport: true };
  const given = { ...report, ...(parameters as fc.Parameters<T>) };
  if (!Object.hasOwn(fc, "defaultReporter") || given.noDefaultPlugins === true) return fc.assert(property, given);
  const plugins = [...(given.plugins ?? []), fc.defaultReporter(report)];
  return fc.assert(property, { ...given, noDefaultPlugins: true, plugins });
}

/** Calls `use` with random values. */
export function withSample<T>(
  arbitrary: fc.Arbitrary<T>,
  sampling: { readonly numRuns: number; readonly seed: number },
  use: (values: readonly T[]) => Checked | void,
): Checked {
  const values: readonly T[] | Promise<readonly T[]> = fc.sample(arbitrary, sampling);
  return (values instanceof Promise ? values.then(use) : use(values)) as Checked;
}
