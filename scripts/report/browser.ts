import { existsSync } from "node:fs";
import { chromium, type Browser, type Page } from "playwright-core";
import { packageFile } from "../../harness/files.ts";

/** The path of the system's Chromium, or undefined if it is not installed. */
export const browserFile = [
  process.env["CHROMIUM"],
  "/usr/bin/chromium",
  "/usr/bin/chromium-browser",
  "/usr/bin/google-chrome",
].find((file) => file !== undefined && existsSync(file));

/** A page, and the unexpected activity observed on it. */
export interface MonitoredPage {
  readonly page: Page;
  /** Requests for anything but the report itself, errors, and dialogs opened by scripts. */
  readonly problems: readonly string[];
}

export const startBrowser = (): Promise<Browser> =>
  // The sandbox does not work as root, which is how CI runs.
  chromium.launch({ executablePath: browserFile ?? "", args: ["--no-sandbox"] });

export const openReport = async (browser: Browser, file: string, fragment = ""): Promise<MonitoredPage> => {
  // A new context costs more than a test, and the report keeps nothing in the browser's storage.
  const context =
    browser.contexts()[0] ?? (await browser.newContext({ viewport: { width: 1280, height: 800 } }));
  const page = await context.newPage();
  const problems: string[] = [];
  const address = `file://${file}`;
  page.on("request", (request) => {
    if (!request.url().startsWith(address)) problems.push(`request: ${request.url()}`);
  });
  page.on("pageerror", (error) => problems.push(`error: ${error.message}`));
  page.on("console", (message) => {
    if (message.type() === "error") problems.push(`console: ${message.text()}`);
  });
  page.on("dialog", (dialog) => {
    problems.push(`dialog: ${dialog.message()}`);
    void dialog.dismiss();
  });
  await page.goto(`${address}${fragment}`);
  await page
    .locator("main h1")
    .first()
    .waitFor({ timeout: 15_000 })
    .catch((error: unknown) => {
      throw new Error(`the report did not render: ${problems.join("; ")}`, { cause: error });
    });
  return { page, problems };
};

/** Updates a screenshot in the docs if SCREENSHOTS is 1. Shrink it afterwards with `pngquant 64`. */
export const updateScreenshot = async (page: Page, name: string): Promise<void> => {
  if (process.env["SCREENSHOTS"] === "1") await page.screenshot({ path: packageFile("docs", name) });
};
