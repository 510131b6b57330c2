import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import os from "node:os";
import path from "node:path";
import type { Browser, Locator, Page } from "playwright-core";
import {
  afterAll,
  afterEach,
  beforeAll,
  beforeEach,
  describe,
  expect,
  onTestFinished,
  test,
  vi,
} from "vitest";
import { packageFile } from "../../harness/common/files.ts";
import type { DebugServer } from "../../harness/debug/browser/server.ts";
import type { TraceEvent } from "../../traces/format/traceTypes.ts";
import { browserFile, isInView, startBrowser } from "./fixtures/browser.ts";
import { startDebugger } from "./fixtures/debugger.ts";

// Tests that the debugger's page keeps the user's work. The tests share one debugger, and each has a new tab.

const FILES = {
  "Tank.tla": String.raw`---- MODULE Tank ----
EXTENDS Naturals
VARIABLES level, isOpen
Init == level = 0 /\ isOpen = TRUE
Fill == isOpen /\ level' = level + 1 /\ UNCHANGED isOpen
Read(n) == isOpen /\ n = level /\ UNCHANGED <<level, isOpen>>
Close == isOpen /\ isOpen' = FALSE /\ UNCHANGED level
Next == Fill \/ Close \/ \E n \in 0..5 : Read(n)
====`,
  "Tank.cfg": "INIT Init NEXT Next",
  // The second event diverges.
  "tank.ndjson": '{"action":"Fill"}\n{"action":"Read","args":{"n":2}}\n{"action":"Close"}\n',
};

const READ_1 = '{"action": "Read", "args": {"n": 1}}';

describe.skipIf(browserFile === undefined)("editing a trace in the browser", () => {
  // The debugger writes files only inside the working directory.
  let directory: string;
  let browser: Browser;
  let server: DebugServer;
  let page: Page;
  let savedCount = 0;

  beforeAll(async () => {
    mkdirSync("runs", { recursive: true });
    directory = path.relative("", mkdtempSync(path.resolve("runs", "debug-")));
    const file = (name: string): string => path.join(directory, name);
    for (const [name, text] of Object.entries(FILES)) writeFileSync(file(name), text);
    const options = { spec: file("Tank.tla"), cfg: file("Tank.cfg"), outDir: directory };
    [server, browser] = await Promise.all([startDebugger(file("tank.ndjson"), options), startBrowser()]);
    await browser.newContext({ viewport: { width: 1280, height: 800 } });
  });
  afterAll(async () => {
    await browser.close();
    await server.close();
    rmSync(directory, { recursive: true, force: true });
  });
  beforeEach(async () => {
    page = await (browser.contexts()[0] ?? browser).newPage();
    await page.goto(`${server.url}#/run/0/2`);
  });
  afterEach(() => page.close());

  const button = (name: string): Locator => page.getByRole("button", { name, exact: true });
  const editor = (): Locator => page.getByLabel("Event as JSON");
  const shownTrace = (): Locator =>
    page.getByRole("navigation", { name: "Traces" }).locator("[aria-current]");
  const waitForEdit = (verdict: string) =>
    shownTrace()
      .filter({ hasText: new RegExp(`^${verdict} edit \\d+$`) })
      .waitFor();
  const moveTo = async (name: "Previous" | "Next", place: string): Promise<void> => {
    await button(name).click();
    await page.locator(".stepper").getByText(place).waitFor();
  };
  const typeEdit = async (text: string): Promise<void> => {
    await page.getByText("Edit this event").click();
    await editor().fill(text);
  };
  const takeStep = async (name: string): Promise<void> => {
    await button("Show enabled steps").click();
    await button(name).click();
  };
  const typeFileName = async (
    file = path.join(directory, `${(savedCount += 1)}.ndjson`),
  ): Promise<string> => {
    await page.getByText("Save this trace").click();
    await page.getByLabel("File name").fill(file);
    return file;
  };
  /** Saves the trace, and returns the events in the file. */
  const save = async (): Promise<string> => {
    const file = await typeFileName();
    await button("Save").click();
    await page.getByText(`Wrote ${file}`).waitFor();
    const [, ...lines] = readFileSync(file, "utf8").trimEnd().split("\n");
    const events = lines.map((line) => JSON.parse(line) as TraceEvent);
    return events
      .map(
        ({ action = "", args = {} }) =>
          action +
          Object.values(args)
            .map((n) => JSON.stringify(n))
            .join(),
      )
      .join(" ");
  };

  test(
    "keeps a validated edit after a visit to the spec, after a reload and in a new tab",
    { tags: "slow" },
    async () => {
      await typeEdit(READ_1);
      await button("Validate the edited trace").click();
      await waitForEdit("conforms");
      for (const goBack of [
        () => page.goBack(),
        () => page.getByRole("link", { name: "Trace", exact: true }).click(),
      ]) {
        await page.getByRole("link", { name: "Tank", exact: true }).click();
        await shownTrace().waitFor({ state: "detached" });
        await goBack();
        await waitForEdit("conforms");
      }
      await page.reload();
      expect(await save()).toBe("Fill Read1 Close");
      await page.evaluate("sessionStorage.clear()");
      await page.goto(server.url);
      await waitForEdit("conforms");
    },
  );

  test("keeps steps and typed text at several events, and saves them all", { tags: "nightly" }, async () => {
    await typeEdit(READ_1);
    await moveTo("Next", "event 3 of 3");
    expect(await editor().inputValue()).toContain("Close");
    await moveTo("Previous", "event 2 of 3");
    await moveTo("Previous", "event 1 of 3");
    await takeStep("Read(n = 0)");
    await moveTo("Next", "event 2 of 3");
    await page.reload();
    expect(await editor().inputValue()).toBe(READ_1);
    await moveTo("Previous", "event 1 of 3");
    expect(await page.locator(".way").innerText()).toBe("Read(n = 0)");
    expect(await save()).toBe("Read0 Fill Read1 Close");
    await waitForEdit("conforms");
    // The file does not have this change.
    await typeEdit(READ_1);
    await page.getByText("Wrote").waitFor({ state: "detached" });
  });

  test(
    "saves nothing while an edit is invalid, and keeps the edit if the name is",
    { tags: "nightly" },
    async () => {
      await typeEdit('{"action": ');
      const file = await typeFileName();
      await button("Save").click();
      await page.getByRole("alert").getByText("event 2: the line is not valid JSON").waitFor();
      expect([existsSync(file), await editor().inputValue()]).toEqual([false, '{"action": ']);
      await editor().fill(READ_1);
      await page.getByLabel("File name").fill(`${file}.txt`);
      await button("Save").click();
      await waitForEdit("conforms");
      await page.getByRole("alert").getByText("is not a valid file name").waitFor();
    },
  );

  test(
    "keeps the later events after a step, and shows the final state, in which no step is enabled",
    { tags: "slow" },
    async () => {
      await takeStep("Fill");
      await button("Create a trace from these steps").click();
      await waitForEdit("conforms");
      await moveTo("Next", "event 3 of 4");
      await moveTo("Next", "event 4 of 4");
      await moveTo("Next", "end, after 4 events");
      expect(await button("Next").isDisabled()).toBe(true);
      await page.getByLabel("TLA+ expression").fill("<<level, isOpen>>");
      await button("Evaluate").click();
      await page.getByText("<<level, isOpen>> = <<2, FALSE>>").waitFor();
      await button("Show enabled steps").click();
      await page.getByText("No step is enabled in this state.").waitFor();
    },
  );

  test("inserts and skips events, and discards a change", { tags: "nightly" }, async () => {
    await page.getByText("Insert or skip an event").click();
    await page.getByLabel("Event to insert").fill(READ_1);
    await page.getByLabel("Skip this event").check();
    await moveTo("Next", "event 3 of 3");
    await page.getByText("Insert or skip an event").click();
    await page.getByLabel("End the trace before this event").check();
    await page.getByRole("listitem").filter({ hasText: "event 3: dropped" }).getByText("Discard").click();
    expect(await save()).toBe("Fill Read1 Close");
  });

  test(
    "ignores the second click of a double click, however fast the first one is answered",
    { tags: "nightly" },
    async () => {
      const clickAgain = async (name: string): Promise<void> => {
        await button(name).hover();
        await page.mouse.down({ clickCount: 2 });
        await page.mouse.up({ clickCount: 2 });
      };
      let requests = 0;
      page.on("request", (request) => (requests += Number(request.postData()?.includes('"save"') === true)));
      await typeFileName();
      await button("Save").dblclick();
      await page.getByText("Wrote").waitFor();
      await clickAgain("Save");
      await takeStep("Fill");
      await clickAgain("Back");
      expect([requests, await page.getByRole("alert").count()]).toEqual([1, 0]);
      expect(await page.locator(".way").count()).toBe(1);
    },
  );

  test("shows the state and an open editor in a narrow window", { tags: "nightly" }, async () => {
    await page.setViewportSize({ width: 400, height: 800 });
    await typeEdit(READ_1);
    const variable = page.getByRole("region", { name: "Spec state" }).locator("dd").last();
    await editor().scrollIntoViewIfNeeded();
    expect([await isInView(variable), await isInView(editor())]).toEqual([true, true]);
  });

  test("takes ~ for the home directory, and writes there only inside the working directory", async () => {
    const homedir = vi.spyOn(os, "homedir").mockReturnValue(path.resolve(directory));
    onTestFinished(() => homedir.mockRestore());
    await typeFileName("~/home.ndjson");
    await button("Save").click();
    await page.getByText(`Wrote ${path.resolve(directory, "home.ndjson")}`).waitFor();
    const outside = mkdtempSync(path.join(os.tmpdir(), "conf-home-"));
    onTestFinished(() => rmSync(outside, { recursive: true }));
    homedir.mockReturnValue(outside);
    await button("Save").click();
    await page.getByRole("alert").getByText("is outside the working directory").waitFor();
    expect(existsSync("~")).toBe(false);
  });

  test("validates events with large integers and times, touched or not", { tags: "nightly" }, async () => {
    const example = (name: string): string => packageFile("docs", "example", "ids", name);
    const ids = await startDebugger(example("stale.jsonl"), {
      config: example("conformance.config.mjs"),
      outDir: directory,
    });
    onTestFinished(ids.close);
    await page.goto(ids.url);
    await page.getByText("Edit this event").click();
    const logged = await editor().inputValue();
    await button("Validate the edited trace").click();
    await waitForEdit("diverges");
    await typeEdit(logged.replace(/\{\s*"#bigint": "\d+"\s*\}/, "9007199254740995"));
    expect(await save()).toBe('Issue{"#bigint":"9007199254740993"} Issue{"#bigint":"9007199254740995"}');
    await waitForEdit("conforms");
  });
});
