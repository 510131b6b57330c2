// @module-tag nightly
import { writeFileSync } from "node:fs";
import path from "node:path";
import { pathToFileURL } from "node:url";
import { expect, test } from "vitest";
import { directoryForTest } from "../../traces/fixtures/temporaryDirectory.ts";
import { CUT_OFF_TEXTS } from "./fixtures/browser.ts";
import { findFirefox } from "./fixtures/findFirefox.ts";
import { startFirefox } from "./fixtures/firefox.ts";
import { syntheticRun } from "./fixtures/syntheticReport.ts";

const firefoxFile = findFirefox();

test.skipIf(firefoxFile === undefined)("the HTML report works in a narrow window of Firefox", async () => {
  const events = Array.from({ length: 100 }, (_, index) => ({
    node: `c${index % 2}`,
    action: "Go",
    began: 2 * index,
    ended: 2 * index + 1,
  }));
  const failed = { event: 100, action: "Go", conjunct: "ready" };
  const file = path.join(directoryForTest(), "report.html");
  writeFileSync(
    file,
    await syntheticRun({ queue: [{ name: "a.edn", events }], store: [{ name: "b.edn", events, failed }] }),
  );
  const page = await startFirefox(firefoxFile ?? "");
  const poll = (expression: string) => expect.poll(() => page.evaluate(expression), { timeout: 30_000 });
  const textsOf = (selector: string) =>
    poll(`[...document.querySelectorAll("${selector}")].map((node) => node.textContent)`);
  const topOf = (selector: string): string =>
    `Math.round(document.querySelector("${selector}")?.getBoundingClientRect().top)`;

  await page.open(pathToFileURL(file).href, { width: 400, height: 500 });
  await textsOf(".run-summary strong a").toEqual(["queue", "store"]);
  await page.click(".run-summary tr:last-child strong a");
  await textsOf(".entries a").toEqual(["b.edn"]);
  await poll(topOf(".results")).toBe(0);

  await page.click(".entries a");
  await textsOf(".row.selected").toEqual(["100 Go"]);
  expect(await page.evaluate(CUT_OFF_TEXTS)).toEqual([]);
  await page.click(".bar.failed");
  await poll("document.activeElement.role").toBe("listbox");
  expect(await page.evaluate(topOf(".panel"))).toBeLessThan(300);
  await page.press("Home");
  await textsOf(".row.selected").toEqual(["1 Go"]);

  await page.evaluate("history.go(-2)");
  await textsOf(".entries a").toEqual(["b.edn"]);
  await poll(topOf(".results")).toBe(0);
});
