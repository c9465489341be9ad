/** `quorate-check explore`, used as a person does. */

import type { ChildProcess } from "node:child_process";
import { once } from "node:events";
import { Workplace } from "@quorate/checker/src/testing/workplace.ts";
import type { BrowserContext, Page } from "playwright-core";
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { lacksBrowser, openBrowser, TIMEOUT_MS } from "./browser.ts";

/** A user's text that would run if it became markup. */
const MARKUP = `<img src=x onerror="document.title='it ran'">`;

/** A lock that two can hold, since `isFree` is wrong. */
const lock = (isFree: string): string => `
  import { functionOf, model, spec } from "@quorate/checker";
  const names = ["ada", ${JSON.stringify(MARKUP)}];
  export default spec({
    about: "A lock for two.",
    build: () =>
      model(
        { has: functionOf(names, false) },
        {
          actions: (action) => ({
            take: action({ who: names }, ({ has }, { who }) => (${isFree} ? { has: { [who]: true } } : undefined)),
            release: action({ who: names }, ({ has }, { who }) => (has[who] ? { has: { [who]: false } } : undefined)),
          }),
          always: { isExclusive: ({ has }) => !names.every((name) => has[name]) },
          sometimes: { isTaken: ({ has }) => has.ada },
        },
      ),
  });
`;

describe.skipIf(lacksBrowser())("the explorer", () => {
  const workplace = new Workplace();
  let browser: BrowserContext;
  let command: ChildProcess;
  let address = "";
  let page: Page;

  beforeAll(async () => {
    workplace.write("lock.ts", lock("!has[who]"));
    command = workplace.start(".", ["explore", "./lock.ts", "--no-open"], {});
    const [line]: unknown[] = await once(command.stdout ?? command, "data");
    address = /http:\S+/.exec(String(line))?.[0] ?? "";
    browser = await (await openBrowser()).newContext();
    browser.setDefaultTimeout(TIMEOUT_MS);
    page = await browser.newPage();
    await page.goto(address);
  });

  afterAll(async () => {
    await browser.browser()?.close();
    command.kill("SIGKILL");
    workplace.remove();
  });

  const heading = (of: Page): Promise<string> => of.locator(".present h2").innerText();

  test("leads to a counterexample, back by keys, and to the same state at the same address", async () => {
    await page.getByRole("button", { name: "counterexample" }).click();
    await page.locator(".broken", { hasText: "isExclusive does not hold here" }).waitFor();
    expect(await heading(page)).toContain("State 3 take");

    await page.keyboard.press("ArrowLeft");
    await page.locator("h2", { hasText: "State 2" }).waitFor();
    await page.waitForURL(/state=/);
    await page.reload();
    await page.locator("h2", { hasText: "State 2" }).waitFor();

    const other = await browser.newPage();
    await other.goto(page.url());
    await other.locator(".present").waitFor();
    expect(await other.locator(".present").innerText()).toBe(await page.locator(".present").innerText());
    await other.close();
  });

  test("the header fits into the window, whatever the length of its texts", async () => {
    const other = await browser.newPage();
    await other.goto(address);
    await other.getByText("states were searched").waitFor();
    await other.evaluate(`for (const text of document.querySelectorAll("header h1, header p")) {
      text.append(" parameter=value,".repeat(6), "long/".repeat(20));
    }`);
    for (const width of [1400, 1100, 800, 360]) {
      await other.setViewportSize({ width, height: 800 });
      expect(await other.evaluate(`document.querySelector("header").scrollWidth`)).toBeLessThanOrEqual(width);
    }
    await other.close();
  });

  test("takes the step that a search finds, and shows a user's text as text", async () => {
    await page.goto(`${address}#`);
    await page.locator("h2", { hasText: "State 1" }).waitFor();
    await page.keyboard.press("/");
    await page.keyboard.type("img");
    await page.locator(".steps li").nth(1).waitFor({ state: "detached" });
    await page.keyboard.press("Enter");
    await page.locator("h2", { hasText: "State 2" }).waitFor();
    expect(await heading(page)).toContain("onerror");
    expect(await page.locator("img").count()).toBe(0);
    expect(await page.title()).not.toBe("it ran");
  });

  test("a key that is pressed as soon as a state is shown acts on that state", async () => {
    await page.goto(`${address}#`);
    await page.locator("h2", { hasText: "State 1" }).waitFor();
    const next = await page.evaluate(`new Promise((resolve) => {
      const observer = new MutationObserver(() => {
        if (!document.querySelector(".present h2").textContent.startsWith("State 2")) return;
        observer.disconnect();
        // The page gets the event of a key in a task of its own.
        setTimeout(() => {
          document.body.dispatchEvent(new KeyboardEvent("keydown", { key: "ArrowLeft", bubbles: true }));
          resolve(location.hash);
        });
      });
      observer.observe(document.body, { subtree: true, childList: true, characterData: true });
      document.querySelector(".steps button").click();
    })`);
    expect(next).toMatch(/&at=1$/);
    await page.locator("h2", { hasText: "State 1" }).waitFor();
  });

  test("Enter takes the chosen step, also after a click on a button", async () => {
    await page.getByRole("button", { name: "Light or dark" }).click();
    await page.keyboard.press("ArrowDown");
    await page.locator(".steps .selected", { hasText: "onerror" }).waitFor();
    await page.keyboard.press("Enter");
    await page.locator("h2", { hasText: /State 2.*onerror/ }).waitFor();
    await page.getByRole("button", { name: "witness" }).click();
    await page.locator("h2", { hasText: /State 2.*ada/ }).waitFor();
    await page.keyboard.press("Enter");
    await page.locator("h2", { hasText: "State 3" }).waitFor();
  });

  test("a Backspace that is held down empties the search, and does not go back", async () => {
    await page.getByRole("button", { name: "witness" }).click();
    await page.locator("h2", { hasText: "State 2" }).waitFor();
    await page.getByRole("searchbox").fill("ad");
    for (let times = 0; times < 4; times++) await page.keyboard.down("Backspace");
    await page.keyboard.up("Backspace");
    expect(await page.getByRole("searchbox").inputValue()).toBe("");
    expect(await page.evaluate("location.hash")).not.toContain("at=");
  });

  test("the command to share has the hash of the state, as the address does", async () => {
    await browser.grantPermissions(["clipboard-read", "clipboard-write"]);
    await page.getByRole("button", { name: "counterexample" }).click();
    await page.locator("h2", { hasText: "State 3" }).waitFor();
    await page.waitForURL(/state=/);
    await page.getByRole("button", { name: "Copy command" }).click();
    await page.getByRole("button", { name: "Copied" }).waitFor();
    expect(await page.evaluate("navigator.clipboard.readText()")).toContain(new URL(page.url()).hash.slice(1));
  });

  test("works in more tabs than a browser has connections to one server", async () => {
    const tabs = await Promise.all(Array.from({ length: 6 }, () => browser.newPage()));
    onTestFinished(async () => {
      for (const tab of tabs) await tab.close();
    });
    for (const tab of tabs) {
      await tab.goto(address);
      await tab.locator("h2", { hasText: "State 1" }).waitFor();
    }
    workplace.write("lock.ts", lock("!has[who]").replace("A lock for two", "A new text"));
    for (const tab of tabs) {
      await tab.getByText("A new text").waitFor();
      expect(await tab.getByText("The command has ended").count()).toBe(0);
    }
  });

  test("says that changed code leads to another state, until the user goes on", async () => {
    await page.getByRole("button", { name: "counterexample" }).click();
    await page.locator("h2", { hasText: "State 3" }).waitFor();
    await page.waitForURL(/state=/);
    workplace.write("lock.ts", lock("!has[who]").replace("{ has: f", "{ waits: functionOf(names, false), has: f"));
    const warning = page.getByText("these steps lead to another state");
    await warning.waitFor();
    await page.keyboard.press("ArrowLeft");
    await warning.waitFor({ state: "detached" });
  });

  test("loads changed code, and says which step of the path it no longer allows", async () => {
    await page.getByRole("button", { name: "counterexample" }).click();
    await page.locator("h2", { hasText: "State 3" }).waitFor();
    workplace.write("lock.ts", lock("!names.some((name) => has[name])"));
    await page.getByText("Step 3, take, is not possible with the code as it is now").waitFor();
    expect(await heading(page)).toContain("State 2");
    await page.getByText("All 3 states were searched").waitFor();
    expect(await page.getByRole("button", { name: "counterexample" }).count()).toBe(0);

    workplace.write("lock.ts", "export default 1 +;");
    await page.getByText("lock.ts has changed and can't be used").waitFor();
    expect(await heading(page)).toContain("State 2");
  });

  test("offers the counterexample before one of several initial states is chosen", async () => {
    const initial =
      "initial: () => names.map((who) => ({ has: Object.fromEntries(names.map((name) => [name, name === who])) })),";
    workplace.write("lock.ts", lock("!has[who]").replace("actions:", `${initial} actions:`));
    await page.goto(`${address}#`);
    await page.getByText("There are several initial states.").waitFor();
    await page.getByRole("button", { name: "counterexample" }).click();
    await page.locator(".broken", { hasText: "isExclusive does not hold here" }).waitFor();
  });

  test("draws the loop of a run without an end, on that path only", async () => {
    const properties = `eventually: { isNever: () => false }, fairness: { take: "weak", release: "weak" },`;
    workplace.write("lock.ts", lock("!has[who]").replace(/always: .*/, properties));
    await page.locator(".properties li", { hasText: "isNever" }).getByRole("button").click();
    const loop = page.locator("text.loop", { hasText: "back to state 1" });
    await loop.waitFor();
    await page.locator(".steps button").first().click();
    await loop.waitFor({ state: "detached" });
  });

  test("shows the warnings of a report, until they are folded", async () => {
    workplace.write("lock.ts", lock("!has[who]").replace(/always: .*/, "step: { stays: (state) => true },"));
    const warning = page.locator(".notices li", { hasText: "step.stays takes one argument" });
    await warning.waitFor();
    await page.getByText("1 warning about this model").click();
    await page.locator(".steps button").first().click();
    await warning.waitFor({ state: "hidden" });
  });

  test("ends on Ctrl-C", async () => {
    command.kill("SIGINT");
    expect(await once(command, "exit")).toEqual([0, null]);
  });

  test("shows the states of the new code when the command runs again at its address", async () => {
    const start = async (isFree: string): Promise<void> => {
      workplace.write("lock.ts", lock(isFree));
      command = workplace.start(".", ["explore", "./lock.ts", "--no-open", "--port", new URL(address).port], {});
      await once(command.stdout ?? command, "data");
    };
    await start("true");
    await page.goto("about:blank");
    await page.goto(address);
    await page.locator(".steps li").nth(1).waitFor();
    command.kill("SIGINT");
    await once(command, "exit");
    await start("false");
    await page.getByText("Nothing can happen in this state.").waitFor();
    expect(await page.locator(".steps li").count()).toBe(0);
  });
});
