import { mkdirSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { request } from "node:http";
import path from "node:path";
import type { Browser, Page } from "playwright-core";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { installedToolchain } from "../../harness/tlc/fixtures/installedToolchain.ts";
import { canListSockets, listeningAddresses } from "../../harness/tlc/fixtures/sockets.ts";
import { serveTrace, openDebugger } from "../../harness/cli/commands/debug.ts";
import type { DebugServer } from "../../harness/debug/browser/server.ts";
import type { Debugger } from "../../harness/debug/debugger.ts";
import { packageFile } from "../../harness/files.ts";
import { browserFile, updateScreenshot, startBrowser } from "./fixtures/browser.ts";

// Tests `debug` in a real browser, backed by real TLC.

const hasJava = installedToolchain.ok;
const example = (name: string): string => packageFile("docs", "example", name);

describe.skipIf(!hasJava || browserFile === undefined)("the browser debugger", () => {
  // The debugger writes files only inside the working directory.
  let directory: string;
  let browser: Browser;
  let traceDebugger: Debugger;
  let server: DebugServer;
  let page: Page;

  beforeAll(async () => {
    mkdirSync("runs", { recursive: true });
    directory = mkdtempSync(path.resolve("runs", "debug-"));
    const options = { spec: example("Lock.tla"), cfg: example("Lock.cfg"), outDir: directory };
    const result = await openDebugger(example("broken.ndjson"), options, {
      env: process.env,
      progress: () => undefined,
      signal: new AbortController().signal,
    });
    if (!result.ok) throw new Error(JSON.stringify(result.problems));
    ({ traceDebugger } = result.value);
    server = await serveTrace(traceDebugger, result.value.validationReport, result.value.spec);
    browser = await startBrowser();
    page = await browser.newPage({ viewport: { width: 1280, height: 800 } });
    await page.goto(server.url);
  });
  afterAll(async () => {
    await browser.close();
    await server.close();
    await traceDebugger.close();
    rmSync(directory, { recursive: true, force: true });
  });

  test("explores steps and evaluates expressions in the state before an event", async () => {
    await page.getByRole("button", { name: "Explore the state before this event" }).click();
    await page.getByLabel("TLA+ expression").fill("Head(waiting)");
    await page.getByRole("button", { name: "Evaluate" }).click();
    await page.getByText("Head(waiting) = c3").waitFor();
    await page.getByRole("button", { name: "Show enabled steps" }).click();
    await page.getByRole("button", { name: "Release(c = c1)" }).waitFor();
    await page.getByRole("button", { name: "Show enabled steps" }).scrollIntoViewIfNeeded();
    await updateScreenshot(page, "debug.png");
    await page.getByRole("button", { name: "Release(c = c1)" }).click();
    await page.getByRole("button", { name: "Create a trace from these steps" }).click();
    await page.getByRole("link", { name: "conforms edit 1" }).waitFor();
  });

  test("validates an edited event and saves the trace", async () => {
    await page.goto(`${server.url}#/run/0/4`);
    await page.getByText("Edit this event").click();
    const event = page.getByLabel("Event as JSON");
    await event.fill((await event.inputValue()).replace('"c2"', '"c3"'));
    await page.getByRole("button", { name: "Validate the edited trace" }).click();
    await page.getByRole("link", { name: "diverges edit 2" }).waitFor();
    await page.getByText("Save this trace").click();
    const file = path.join(directory, "changed.ndjson");
    await page.getByLabel("File name").fill(file);
    await page.getByRole("button", { name: "Save", exact: true }).click();
    await page.getByText("Wrote ").waitFor();
    expect(readFileSync(file, "utf8")).toContain('"holder":"c3"');
    await page.getByLabel("File name").fill("/tmp/elsewhere.ndjson");
    await page.getByRole("button", { name: "Save", exact: true }).click();
    expect(await page.getByRole("alert").textContent()).toContain("is outside the working directory");
  });

  test.runIf(canListSockets)("listens only on 127.0.0.1", () => {
    expect(listeningAddresses(process.pid)).toEqual(["127.0.0.1"]);
  });

  test("rejects requests with a wrong path, host or origin", async () => {
    const { origin, host, pathname } = new URL(server.url);
    const statusOf = (
      urlPath: string,
      headers: Readonly<Record<string, string>>,
    ): Promise<number | undefined> =>
      new Promise((resolve, reject) => {
        request(`${origin}${urlPath}`, { headers }, (response) => {
          response.resume();
          resolve(response.statusCode);
        })
          .on("error", reject)
          .end();
      });
    expect(await statusOf(pathname, { host })).toBe(200);
    expect(await statusOf("/", { host })).toBe(404);
    expect(await statusOf(pathname, { host: `evil.example:${new URL(origin).port}` })).toBe(403);
    expect(await statusOf(pathname, { host, origin: "http://evil.example" })).toBe(403);
  });
});
