import * as vitest from "vitest";
import type { MatcherResult } from "./matchers.ts";
import { WatchedPromise } from "./watched-promise.ts";

/** The part of a matcher's `this` that vitest sets inside a test. */
interface InTest {
  readonly isNot?: boolean;
  readonly task?: vitest.RunnerTestCase;
}

/**
 * A matcher that fails the test if the test ends first, as it does without `await`. Vitest would not report a violation that is found
 * after that.
 */
export function endsWithTest<Given extends readonly unknown[]>(
  name: string,
  matcher: (this: InTest, ...given: Given) => Promise<MatcherResult>,
): (this: InTest, ...given: Given) => Promise<MatcherResult> {
  return function inTest(this: InTest, ...given: Given): Promise<MatcherResult> {
    let hasEnded = false;
    // oxlint-disable-next-line spread/arguments -- the arguments of one call
    const result = matcher.call(this, ...given).finally(() => {
      hasEnded = true;
    });
    const { task } = this;
    const advice = `Await it: await expect(...).${name}(...)`;
    if (task?.concurrent === true) {
      // Of several concurrent tests, vitest names the one that began last. So the file fails, once all of them have ended.
      const watched = WatchedPromise.of(result);
      const error = new Error(`A concurrent test did not wait for its search. ${advice}`);
      // Vitest shows the first line of the stack, which is then the test's.
      Error.captureStackTrace(error, inTest);
      afterFile(task, () => {
        if (watched.isForgotten) throw error;
      });
      return watched;
    }
    // Hooks after a test can't add others.
    if (task?.result?.state !== "run") return result;
    task.context.onTestFinished(() => {
      // A test that took too long has failed with its own message.
      if (hasEnded || task.result?.state === "fail") return;
      throw new Error(`The test ended before its search. ${advice}`);
    });
    return result;
  };
}

/** Calls a hook after all tests of a test's file, and after the file's own hooks. A running test can't call `afterAll`. */
function afterFile({ file }: vitest.RunnerTestCase, hook: () => void): void {
  hooksOf?.(file).afterAll.unshift(hook);
}

type HooksOf = typeof vitest.TestRunner.getSuiteHooks;

const { TestRunner }: { readonly TestRunner?: typeof vitest.TestRunner } = vitest;
let hooksOf: HooksOf | undefined = TestRunner?.getSuiteHooks;
// Before vitest 4.1 they were elsewhere. That module is there when the first test begins.
if (hooksOf === undefined) {
  // Not a literal, which vite would look for also in versions that lack it.
  const former = "vitest/suite";
  void import(/* @vite-ignore */ former).then(({ getHooks }: { readonly getHooks: HooksOf }) => {
    hooksOf = getHooks;
  });
}
