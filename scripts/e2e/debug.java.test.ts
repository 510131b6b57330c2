import { spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { request } from "node:http";
import path from "node:path";
import type { Browser, Page } from "playwright-core";
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { canListSockets, listeningAddresses } from "../../harness/tlc/fixtures/sockets.ts";
import type { DebugServer } from "../../harness/debug/browser/server.ts";
import type { Position } from "../../harness/debug/protocol.ts";
import { INPUT_KINDS, writeInput } from "../../harness/cli/commands/fixtures/inputKinds.ts";
import { packageFile } from "../../harness/common/files.ts";
import type { CommonOptions } from "../../harness/cli/session/options.ts";
import { browserFile, isInView, updateScreenshot, startBrowser } from "./fixtures/browser.ts";
import { startDebugger } from "./fixtures/debugger.ts";

// Tests `debug` in a real browser, backed by real TLC.

const example = (name: string): string => packageFile("docs", "example", name);

const LOCK = { spec: example("Lock.tla"), cfg: example("Lock.cfg") };

const SIZES = [
  { width: 700, height: 800 },
  { width: 1366, height: 800 },
  { width: 1920, height: 1080 },
];

/** Returns the names of the debugger's essential parts that the user cannot see without scrolling. */
const findHiddenParts = async (page: Page): Promise<readonly string[]> => {
  const parts = {
    previous: page.getByRole("button", { name: "Previous" }),
    next: page.getByRole("button", { name: "Next" }),
    expression: page.getByLabel(/ expression$/),
    state: page.getByRole("region", { name: "Spec state" }).locator("dt").first(),
    steps: page.getByRole("button", { name: "Show enabled steps" }),
    edit: page.getByText("Edit this event"),
    save: page.getByText("Save this trace"),
    event: page.getByRole("listbox").getByRole("option", { selected: true }).locator("div"),
    explanation: page.getByRole("region", { name: "Failure" }).getByRole("heading").first(),
  };
  await parts.state.waitFor();
  const hidden: string[] = [];
  for (const [name, part] of Object.entries(parts)) if (!(await isInView(part))) hidden.push(name);
  return hidden;
};

describe.skipIf(browserFile === undefined)("the browser debugger", () => {
  // The debugger writes files only inside the working directory.
  let directory: string;
  let browser: Browser;
  let server: DebugServer;
  let page: Page;

  beforeAll(async () => {
    mkdirSync("runs", { recursive: true });
    directory = mkdtempSync(path.resolve("runs", "debug-"));
    const trace = path.relative("", example("broken.ndjson"));
    server = await startDebugger(trace, { ...LOCK, outDir: directory });
    browser = await startBrowser();
    page = await browser.newPage({ viewport: { width: 1200, height: 425 } });
    await page.goto(server.url);
  });
  afterAll(async () => {
    await browser.close();
    await server.close();
    rmSync(directory, { recursive: true, force: true });
  });

  test("explores steps and evaluates expressions in the state before an event", async () => {
    await page.getByLabel("TLA+ expression").fill("Head(waiting)");
    await page.getByRole("button", { name: "Evaluate" }).click();
    await page.getByText("Head(waiting) = c3").waitFor();
    await page.getByRole("button", { name: "Show enabled steps" }).click();
    await page.getByRole("button", { name: "Release(c = c1)" }).waitFor();
    await updateScreenshot(page, "debug.png");
    await page.getByRole("button", { name: "Release(c = c1)" }).click();
    await page.getByRole("region", { name: "Spec state" }).getByText("<<c2>>").waitFor();
    expect(await page.getByText("Head(waiting) = c3").count()).toBe(0);
    await page.getByRole("button", { name: "Create a trace from these steps" }).click();
    await page.getByRole("link", { name: "diverges edit 1" }).waitFor();
  });

  /** Opens a page that is closed after the test. */
  const openPage = async (url: string, viewport = SIZES[1]): Promise<Page> => {
    const newPage = await browser.newPage({ viewport });
    onTestFinished(() => newPage.close());
    await newPage.goto(url);
    return newPage;
  };

  test("steps through the events, and keeps the expression", { tags: "slow" }, async () => {
    await page.goto(`${server.url}#/run/0/4`);
    await page.getByLabel("TLA+ expression").fill("Len(waiting)");
    await page.getByRole("button", { name: "Previous" }).click();
    await page.getByRole("region", { name: "Spec state" }).getByText("<<c3>>").waitFor();
    await page.getByRole("button", { name: "Evaluate" }).click();
    await page.getByText("Len(waiting) = 1").waitFor();
    await page.getByRole("button", { name: "Next" }).click();
    await page.getByText("event 4 of 5").waitFor();
    await page.getByRole("button", { name: "Next" }).click();
    await page.getByText("No state of the spec matches the events before this one.").waitFor();
  });

  test.each(SIZES)(
    "shows its controls without scrolling at $width by $height",
    { tags: "slow" },
    async (size) => {
      await page.goto(`${server.url}#/run/0/4`);
      await page.setViewportSize(size);
      await page.getByRole("region", { name: "Spec state" }).getByText("<<c3, c2>>").waitFor();
      expect(await findHiddenParts(page)).toEqual([]);
    },
  );

  test("skips the states of events that the user has already left", { tags: "nightly" }, async () => {
    const slowPage = await openPage(`${server.url}#/run/0`);
    await slowPage.getByRole("region", { name: "Spec state" }).getByText("<<c3, c2>>").waitFor();
    const positions: number[] = [];
    let release = (): void => undefined;
    const released = new Promise<void>((resolve) => (release = resolve));
    await slowPage.route(server.url, async (route) => {
      positions.push((route.request().postDataJSON() as { at: Position }).at.position);
      await released;
      await route.continue();
    });
    for (const event of [3, 2, 1]) {
      await slowPage.getByRole("button", { name: "Previous" }).click();
      await slowPage.getByText(`event ${event} of 5`).waitFor();
      await expect.poll(() => positions, { timeout: 30_000 }).toEqual([2]);
    }
    release();
    await slowPage.getByRole("region", { name: "Spec state" }).getByText("Nobody").waitFor();
    expect(positions).toEqual([2, 0]);
  });

  /** Writes broken.ndjson with 1,000 events before its first one. */
  const writeLongTrace = (): string => {
    const [header, ...lines] = readFileSync(example("broken.ndjson"), "utf8").trimEnd().split("\n");
    const events = [
      ...Array.from({ length: 1000 }, (_, index) => ({
        action: index % 2 === 0 ? "Acquire" : "Release",
        args: { c: "c2" },
      })),
      ...lines.map((line) => JSON.parse(line) as object),
    ].map((event, index) => JSON.stringify({ ...event, seq: index + 1 }));
    const file = path.join(directory, "long.ndjson");
    writeFileSync(file, `${[header, ...events].join("\n")}\n`);
    return file;
  };

  test.for<readonly [name: string, file: () => string, options: CommonOptions]>([
    ["a long run", writeLongTrace, LOCK],
    [
      "a large state with many steps",
      () => packageFile("traces", "invalid", "elected-by-too-few.ndjson"),
      {},
    ],
    [
      "a history",
      () => example("etcd-cluster/stale.ndjson"),
      { config: example("etcd-cluster/conformance.config.mjs") },
    ],
    ["a Quint spec", () => example("quint/overdraft.ndjson"), { spec: example("quint/bank.qnt") }],
  ])("keeps its controls in view for %s", { tags: "nightly" }, async ([, file, options]) => {
    const other = await startDebugger(file(), { ...options, outDir: directory });
    onTestFinished(other.close);
    const otherPage = await openPage(other.url);
    for (const size of SIZES) {
      await otherPage.setViewportSize(size);
      await otherPage.reload();
      await otherPage.getByRole("button", { name: "Show enabled steps" }).click();
      await otherPage.locator(".explorer .steps li").first().waitFor();
      expect([size, await findHiddenParts(otherPage)]).toEqual([size, []]);
    }
  });

  test("shows the next event of each log, and takes another one first", { tags: "nightly" }, async () => {
    const steps = [
      { node: "a", action: "See", args: { n: 0 } },
      { node: "b", action: "Add", args: { n: 1 } },
    ];
    const { input, options } = writeInput(
      mkdtempSync(`${directory}/logs-`),
      INPUT_KINDS["a directory of logs"](steps),
    );
    const other = await startDebugger(input, options);
    onTestFinished(other.close);
    const otherPage = await openPage(other.url);
    await otherPage
      .getByRole("region", { name: "Next event of each log" })
      .getByRole("button", { name: "Take first" })
      .click();
    await otherPage.getByRole("link", { name: "Go to the failing event" }).click();
    expect(await otherPage.getByRole("region", { name: "Failure" }).innerText()).toContain("n = count");
    expect(await otherPage.locator(".panel section .logged").innerText()).toBe(JSON.stringify(steps[0]));
  });

  test("lays out a narrow report so that nothing hides the failure", { tags: "nightly" }, async () => {
    const file = path.join(directory, "report.html");
    const input = [example("kv/stale.ndjson"), "--config", example("kv/conformance.config.json")];
    const output = ["--out-dir", directory, "--reporter", `html=${file}`];
    spawnSync(process.execPath, [packageFile("dist", "cli.js"), "check", ...input, ...output]);
    const report = await openPage(`file://${file}`, { width: 700, height: 400 });
    for (const index of [0, 1]) expect(await isInView(report.locator(".bar.failed").nth(index))).toBe(true);
    const heading = report.getByRole("region", { name: "Failure" }).getByRole("heading").first();
    await report.evaluate(`scrollBy(0, ${((await heading.boundingBox())?.y ?? 0) - 20})`);
    expect(await isInView(heading)).toBe(true);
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
