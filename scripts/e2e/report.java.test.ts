import { existsSync, mkdtempSync, rmSync, statSync, writeFileSync } from "node:fs";
import os from "node:os";
import path from "node:path";
import type { Browser, Locator } from "playwright-core";
import { afterAll, afterEach, beforeAll, describe, expect, test } from "vitest";
import { packageRoot } from "../../harness/common/files.ts";
import {
  browserFile,
  findCutOffTexts,
  isInView,
  openReport,
  updateScreenshot,
  startBrowser,
} from "./fixtures/browser.ts";
import { syntheticReport, syntheticRun, type SyntheticResult } from "./fixtures/syntheticReport.ts";
import { callCommand } from "../../harness/cli/fixtures/callCommand.ts";

// Opens the HTML report from disk in a real browser, as users do. SCREENSHOTS=1 regenerates the screenshots
// in docs/.

const directory = mkdtempSync(path.join(os.tmpdir(), "viewer-"));
const file = (name: string): string => path.join(directory, name);

describe.skipIf(browserFile === undefined)("the HTML report", () => {
  let browser: Browser;
  beforeAll(async () => {
    browser = await startBrowser();
  });
  afterEach(() =>
    Promise.all(browser.contexts().flatMap((context) => context.pages().map((page) => page.close()))),
  );
  afterAll(async () => {
    await browser.close();
    rmSync(directory, { recursive: true, force: true });
  });

  describe("of a real check", () => {
    beforeAll(async () => {
      const traces = ["traces/invalid/elected-by-too-few.ndjson", "traces/valid/three-nodes.ndjson"];
      const args = ["check", ...traces, "--coverage", "--reporter", `html=${file("real.html")}`];
      const result = await callCommand(args, packageRoot());
      expect(result.status).toBe(1);
    });

    test("links from the overview to the false condition in the spec", async () => {
      const { page, problems } = await openReport(browser, file("real.html"));
      await page.getByRole("link", { name: "Overview" }).click();
      await page.getByRole("link", { name: "BecomeLeader is not enabled" }).click();
      await page.locator("mark").waitFor();
      expect(await page.locator("mark").textContent()).toBe("Cardinality(supporters[i]) >= Quorum(i)");
      expect(await page.locator(".values").first().textContent()).toContain("Quorum(i)= 2");
      expect(await page.getByRole("listbox").getByRole("option", { selected: true }).textContent()).toBe(
        "15 BecomeLeader(i = S2)",
      );
      await updateScreenshot(page, "report.png");
      expect(problems).toEqual([]);
    });

    test("supports the arrow keys, and has a URL for every event", { tags: "slow" }, async () => {
      const { page } = await openReport(browser, file("real.html"), "#/run/0");
      await page.getByRole("listbox").focus();
      await page.keyboard.press("ArrowUp");
      await expectSelected(page, "14 ");
      // ArrowLeft selects the previous event of the same node.
      await page.keyboard.press("ArrowLeft");
      await expectSelected(page, "12 ");
      const url = page.url();
      expect(url).toMatch(/#\/run\/0\/12$/);
      const reopened = await openReport(browser, file("real.html"), new URL(url).hash);
      await expectSelected(reopened.page, "12 ");
    });

    test(
      "shows the spec's line coverage, and compares two runs side by side",
      { tags: "nightly" },
      async () => {
        const { page, problems } = await openReport(browser, file("real.html"), "#/spec/0");
        await page.locator(".module .never").first().waitFor();
        expect(await page.locator(".module .taken").count()).toBeGreaterThan(10);
        await page.goto(`file://${file("real.html")}#/compare/0/1`);
        await page
          .getByRole("heading", { name: /^(The runs are identical up to|The runs differ)/ })
          .waitFor();
        expect(await page.getByRole("listbox").count()).toBe(2);
        expect(problems).toEqual([]);
      },
    );

    test("draws each arrow of the action flow from a node to a node", { tags: "nightly" }, async () => {
      const { page } = await openReport(browser, file("real.html"), "#/spec/0");
      await page.getByText("Action flow per node").click();
      expect(await page.locator(".edge").allTextContents()).toContainEqual(
        expect.stringMatching(/^(\w+), then \1:/u),
      );
      expect(await page.evaluate(STRAY_ARROWS)).toEqual([]);
    });

    test("cuts off no text in a narrow window", { tags: "nightly" }, async () => {
      const { page } = await openReport(browser, file("real.html"), "#/");
      await page.setViewportSize(NARROW);
      const views = { "": ".results", "run/0": "mark", "compare/0/1": ".even", "spec/0": ".modules" };
      for (const [route, selector] of Object.entries(views)) {
        await page.goto(`file://${file("real.html")}#/${route}`);
        await page.locator(selector).first().waitFor();
        expect(await findCutOffTexts(page), route).toEqual([]);
      }
    });
  });

  const NARROW = { width: 400, height: 700 };

  /** Opens the report of a diverging log in docs/example. Each log is checked only once. */
  const openExample = async (log: string): ReturnType<typeof openReport> => {
    const [example = ""] = log.split("/");
    const report = file(`${example}.html`);
    if (!existsSync(report)) {
      const input = [`docs/example/${log}`, "--config", `docs/example/${example}/conformance.config.mjs`];
      const result = await callCommand(["check", ...input, "--reporter", `html=${report}`], packageRoot());
      expect(result.status).toBe(1);
    }
    return openReport(browser, report);
  };

  test("brings the details of a clicked operation and the focus into view", { tags: "nightly" }, async () => {
    const { page } = await openExample("register/wrong.edn");
    const operations = page.getByRole("region", { name: "Operations" });
    await operations.waitFor();
    expect(await page.locator(":focus").count()).toBe(0);
    for (const size of [{ width: 1280, height: 800 }, NARROW]) {
      await page.setViewportSize(size);
      // The second click on the failing operation does not change the URL.
      for (const [name, heading] of [
        ["Swap(old = 1", "Swap(old = 1"],
        ["Read(v = 2)", "Event 9: "],
        ["Read(v = 2)", "Event 9: "],
      ] as const) {
        await operations.getByRole("link", { name }).click();
        await expectSelected(page, name);
        await expectInView(page.locator(".panel").getByRole("heading", { name: heading }));
        await expectInView(page.locator(":focus .selected div"));
        await expectInView(page.locator(":focus .heads"));
      }
    }
  });

  test(
    "has the advice of the terminal, and draws only the order that the logs give",
    { tags: "slow" },
    async () => {
      const { page } = await openExample("jobs/wrong");
      const advice = page.getByRole("region", { name: "Advice" });
      await expectInView(advice);
      expect(await advice.innerText()).toMatch(
        /with silent: \["Crash"\] in the config.*may just as well be a real bug/su,
      );
      // The events are Submit(2) of the customer, and Eva's two Take.
      const [submit, first, second] = await page.locator(".bar").evaluateAll(toLinks);
      expect(await findDrawnOrder(page)).toEqual([[first, second]]);
      expect(await page.locator(".anomaly tr").first().innerText()).toMatch(/Submit.*concurrent with/su);
      await page.getByRole("button", { name: "Show the surrounding operations" }).click();
      await page.locator(`.bar.overlaps[href="${submit}"]`).waitFor();
      expect(await findDrawnOrder(page)).toEqual([[first, second]]);
      expect(await page.locator(".bar.overlaps").count()).toBe(9);
      await page.getByRole("button", { name: "Show only the conflict" }).click();
      await page.setViewportSize(NARROW);
      expect(await findCutOffTexts(page)).toEqual([]);
    },
  );

  test(
    "explains a stale read with one value, unless the user asks for another order",
    { tags: "nightly" },
    async () => {
      const { page } = await openExample("etcd-cluster/stale.ndjson");
      await page.locator(".failure").waitFor();
      const values = async () =>
        new Set((await page.locator("main").innerText()).match(/(?<=value\s*= )[1-9]\d*/gu));
      expect(await values()).toEqual(new Set(["29"]));
      await page.getByText("after the longest valid order").click();
      expect(await values()).toContain("31");
    },
  );

  test("opens on the conflict of a real history", { tags: "slow" }, async () => {
    const { page, problems } = await openExample("register/wrong.edn");
    const diagram = page.getByRole("region", { name: "Operations" });
    await diagram.waitFor();
    expect(await diagram.locator(".bar.failed").count()).toBe(2);
    expect(await diagram.locator(".client").first().innerText()).toMatch(/^\d+, line \d+$/);
    await updateScreenshot(page, "calls.png");
    await diagram.getByRole("button", { name: "Show the surrounding operations" }).click();
    const overlapping = diagram.locator(".overlaps");
    expect(await overlapping.allTextContents()).toEqual(["7 Write(v = 3) …"]);
    expect(await diagram.locator(".before").innerText()).toMatch(/value\s*= 3/);
    expect(problems).toEqual([]);
  });

  test("says which variables only one of two compared runs logs", { tags: "nightly" }, async () => {
    const toResult = (
      name: string,
      ...states: readonly Readonly<Record<string, number>>[]
    ): SyntheticResult => ({
      name,
      events: states.map((state) => ({ action: "Go", state })),
    });
    const results = [toResult("few", {}, { x: 1 }, {}), toResult("many", {}, { x: 1, y: 2 }, { x: 1 })];
    writeFileSync(file("compare.html"), await syntheticReport(results));
    const { page } = await openReport(browser, file("compare.html"), "#/compare/0/1");
    const onlyY = "Up to event 2, only many logs y: 2";
    for (const [route, text] of [
      ["0/1", onlyY],
      ["1/0", onlyY],
      ["0/1/3", "At event 3, only many logs x: 1 (the other run last logged it at event 2)"],
      ["0/1/1", "Up to event 1, neither run logs a variable."],
    ] as const) {
      await page.goto(`file://${file("compare.html")}#/compare/${route}`);
      const difference = page.getByRole("region", { name: "Difference" });
      await difference.getByText(text).waitFor();
      expect(await difference.innerText()).not.toContain("is the same");
    }
  });

  describe("of several projects", { tags: "slow" }, () => {
    beforeAll(async () => {
      const traces = (prefix: string): readonly SyntheticResult[] =>
        Array.from({ length: 60 }, (_, index) => ({ name: `${prefix}${index}`, events: [{ action: "Go" }] }));
      const model = {
        name: "small",
        spec: "Made.tla",
        cfg: "small.cfg",
        verdict: "conforms",
        violated: null,
      };
      const projects = { "big/queue": traces("a"), queue: traces("b"), store: traces("c") };
      const models = [{ ...model, distinct: 2, counterexample: [] }];
      writeFileSync(file("projects.html"), await syntheticRun(projects, { models }));
    });

    const expectSuites = (page: Page, ...projects: readonly string[]): Promise<void> =>
      expect
        .poll(() => page.locator(".results details[open] summary").allTextContents(), POLLING)
        .toEqual(projects.flatMap((name) => [`${name}: models: 1 conform`, `${name}: traces: 60 conform`]));

    test("shows the models and traces of a project that the user clicks or types", async () => {
      const { page } = await openReport(browser, file("projects.html"));
      await page.getByRole("link", { name: "queue", exact: true }).click();
      await expectSuites(page, "queue");
      await expectInView(page.getByRole("link", { name: "b20" }));
      await page.reload();
      await expectSuites(page, "queue");
      await page.getByRole("searchbox").fill("Queue");
      await expectSuites(page, "big/queue", "queue");
    });

    test.for([
      ["the browser's history", "", (page: Page) => page.goBack()],
      [
        "the link to the overview",
        "store",
        (page: Page) => page.getByRole("link", { name: "Overview" }).click(),
      ],
    ] as const)("returns from a trace to the same place with %s", async ([, filter, goBack]) => {
      const { page } = await openReport(browser, file("projects.html"));
      if (filter === "") await page.getByText("store: traces").click();
      else await page.getByRole("searchbox").fill(filter);
      const link = page.getByRole("link", { name: "c50" });
      await link.scrollIntoViewIfNeeded();
      const box = await link.boundingBox();
      await link.click();
      await expectSelected(page, "1 Go");
      await goBack(page);
      await expect.poll(() => link.boundingBox(), POLLING).toEqual(box);
      expect(await page.locator(":focus").textContent()).toBe("c50");
      expect(await page.getByRole("searchbox").inputValue()).toBe(filter);
    });
  });

  test("opens the fold that hides the selected event", { tags: "slow" }, async () => {
    const events = Array.from({ length: 200 }, () => ({ action: "Go" }));
    const failed = { event: 100, action: "Go", conjunct: "ready" };
    writeFileSync(file("folded.html"), await syntheticReport([{ name: "folded", events, failed }]));
    const { page } = await openReport(browser, file("folded.html"));
    for (const [key, text] of [
      ["Home", "1 Go"],
      ["End", "200 Go"],
    ] as const) {
      await page.getByRole("listbox").press(key);
      await expectSelected(page, text);
      await expectInView(page.locator(".row.selected div"));
    }
    const linked = await openReport(browser, file("folded.html"), "#/run/0/7");
    await expectSelected(linked.page, "7 Go");
  });

  test("links from a timeline entry to its log line", { tags: "slow" }, async () => {
    const name = "node1.log";
    const result: SyntheticResult = {
      name,
      events: [{ action: "Go" }, { action: "Go" }, { action: "Go" }],
      log: ["starts", "goes once", "goes <b>twice</b>", "goes again"],
      story: [
        { text: "one node", at: [] },
        { text: "it went", isWrong: true, at: [{ file: name, line: 3 }] },
      ],
    };
    writeFileSync(file("story.html"), await syntheticReport([result]));
    const { page, problems } = await openReport(browser, file("story.html"));
    await page.getByRole("link", { name: "it went" }).click();
    await expectSelected(page, "2 Go");
    expect(await page.locator(".logged").textContent()).toBe("goes <b>twice</b>");
    expect(await page.locator(".story").textContent()).toBe("it went");
    expect(problems).toEqual([]);
  });

  test(
    "opens a run on its table, and shows neither an incident nor an expected violation as a verdict",
    { tags: "slow" },
    async () => {
      const result = {
        name: "a.log",
        events: [{ action: "Go" }],
        story: [{ text: "node1 died", isWrong: true, at: [] }],
      };
      const model = {
        name: "split",
        spec: "Made.tla",
        cfg: "split.cfg",
        verdict: "conforms",
        violated: "Safe",
      };
      writeFileSync(
        file("run.html"),
        await syntheticRun({ made: [result] }, { models: [{ ...model, distinct: 2, counterexample: [] }] }),
      );
      const { page, problems } = await openReport(browser, file("run.html"));
      expect(await page.getByRole("cell").allTextContents()).toEqual([
        "made",
        "conforms",
        "-",
        "1 trace (1 event)",
      ]);
      expect(await page.locator(".happened li:not(.wrong)").textContent()).toBe("node1 died");
      expect(await page.locator(".entries .badge").allTextContents()).toEqual([
        "expected violation",
        "conforms",
      ]);
      expect(problems).toEqual([]);
    },
  );

  test("shows the lines of the spec and of the code side by side", { tags: "slow" }, async () => {
    const spec = [{ file: "Made.tla", line: 3, note: "is false" }];
    const code = ["go.ts", "gone.ts"].map((name) => ({ file: name, line: 2, note: "implements Go" }));
    const failure = { events: [{ action: "Go" }], failed: { event: 1, action: "Go", conjunct: "ready" } };
    const results = [
      { ...failure, name: "go.ts", log: ["// tla: Go", "go<b>()"], sides: { action: "Go", spec, code } },
      { ...failure, name: "unlinked", sides: { action: "Go", spec, code: [] } },
    ];
    writeFileSync(file("sides.html"), await syntheticReport(results));
    const { page, problems } = await openReport(browser, file("sides.html"), "#/run/0");
    const [left, right] = [
      await page.getByRole("region", { name: "Spec" }).boundingBox(),
      await page.getByRole("region", { name: "Code" }).boundingBox(),
    ];
    expect(left?.y).toBe(right?.y);
    expect(await page.locator(".sides .chosen").allTextContents()).toEqual(["3    /\\ ready", "2go<b>()"]);
    expect(await page.locator(".sides details").last().textContent()).toMatch(
      /^gone.ts:2 .*could not be read/,
    );
    await page.goto(`file://${file("sides.html")}#/run/1`);
    await page.getByText("add the comment tla: Go").waitFor();
    expect(problems).toEqual([]);
  });

  test("shows what each fault of a cluster did, and what each link delivered", { tags: "slow" }, async () => {
    const counts = { connections: 0, bytes: 0, datagrams: 0 };
    const idle = { ...counts, step: "isolate c", kind: "cut", at: 0, programs: 0, hadEffect: false } as const;
    const run = {
      directory: "aimed-1",
      isRandom: false,
      faults: [idle, { ...idle, step: "cut a>b", datagrams: 3, hadEffect: true }],
      links: [{ from: "a", to: "b", connections: 1, bytes: 20, datagrams: 7, lostDatagrams: 2 }],
    };
    const result = { name: "history.ndjson", events: [{ action: "Go" }] };
    writeFileSync(file("cluster.html"), await syntheticRun({ made: [result] }, { clusterRuns: [run] }));
    const { page, problems } = await openReport(browser, file("cluster.html"), "#/");
    const section = page.locator(".cluster-runs");
    expect(await section.getByRole("listitem").allInnerTexts()).toEqual([
      "isolate c: no effect",
      "cut a>b: dropped 3 datagrams",
    ]);
    expect(await section.getByRole("cell").allInnerTexts()).toEqual(["a>b", "1", "20", "7", "2"]);
    expect(problems).toEqual([]);
  });

  test("shows each client's operations around the failing operation", { tags: "slow" }, async () => {
    const operation = (node: string, action: string, began: number, ended?: number) => ({
      node,
      action,
      began,
      ...(ended !== undefined && { ended }),
    });
    const earlier = Array.from({ length: 40 }, (_, index) =>
      operation("c1", `Old${index}`, index, index + 0.5),
    );
    const events = [
      ...earlier,
      ...[operation("c2", "Write", 40), operation("c10", "Go", 41, 42), operation("c1", "Read", 43, 46)],
      ...[operation("c10", "Late", 45, 47), operation("c10", "Later", 48, 49)],
    ];
    const failed = { event: 43, action: "Read", conjunct: "ready" };
    writeFileSync(file("calls.html"), await syntheticReport([{ name: "calls.edn", events, failed }]));
    const { page, problems } = await openReport(browser, file("calls.html"), "#/run/0");
    const diagram = page.getByRole("region", { name: "Operations" });
    expect(await diagram.locator(".client").allTextContents()).toEqual(["c1", "c2", "c10"]);
    const lastBars = (await diagram.locator("a").all()).slice(-4);
    expect(await Promise.all(lastBars.map((bar) => bar.getAttribute("title")))).toEqual([
      "Write: linearized at position 41, concurrent with the failing operation, indeterminate",
      "Go: linearized at position 42",
      "Read: cannot be linearized",
      "Late: not linearized, concurrent with the failing operation",
    ]);
    expect(await diagram.innerText()).toContain("Not shown: 12 earlier operations.");
    expect(await diagram.innerText()).toContain("false: ready, where ready = FALSE");
    // The bars are positioned by their timestamps.
    const boxOf = async (text: string) => {
      const { x = 0, width = 0 } = (await diagram.getByRole("link", { name: text }).boundingBox()) ?? {};
      return { from: x, to: x + width };
    };
    const [write, go, read, late] = [
      await boxOf("Write"),
      await boxOf("Go"),
      await boxOf("✕ Read"),
      await boxOf("Late"),
    ];
    expect(write.from).toBeLessThan(go.from);
    expect(go.to).toBeLessThan(read.from);
    expect(late.from).toBeGreaterThan(read.from);
    expect(late.from).toBeLessThan(read.to);
    expect(write.to).toBeGreaterThanOrEqual(late.to);
    await diagram.getByRole("link", { name: "Go" }).click();
    await expectSelected(page, "42 Go");
    expect(problems).toEqual([]);
  });

  test(
    "keeps labels visible with many clients, and opens at the operation where the search stopped",
    { tags: "nightly" },
    async () => {
      const operations = Array.from({ length: 30 }, (_, index) => ({
        node: `c${index + 10}`,
        action: `Call${index}`,
        began: index + 1,
        ended: index + 1.5,
      }));
      const events = [{ node: "c0", action: "Early", began: 0 }, ...operations];
      writeFileSync(file("many.html"), await syntheticReport([{ name: "many.edn", events, matched: 29 }]));
      const { page, problems } = await openReport(browser, file("many.html"), "#/run/0");
      await expectSelected(page, "30 Call28");
      expect(await page.locator(".bar.failed").textContent()).toBe("? Call28");
      const centerOf = async (selector: string): Promise<number> => {
        const { x = NaN, width = 0 } = (await page.locator(selector).boundingBox()) ?? {};
        return x + width / 2;
      };
      const rightEdge = 2 * (await centerOf(".event-list"));
      for (const selector of [".bar.open span", ".row.selected .number", '.dot[r="7"]']) {
        expect(await centerOf(selector), selector).toBeGreaterThan(0);
        expect(await centerOf(selector), selector).toBeLessThan(rightEdge);
      }
      expect(await centerOf('.heads [title="c38"]')).toBeCloseTo(await centerOf('.dot[r="7"]'), 0);
      expect(problems).toEqual([]);
    },
  );

  test("does not interpret trace contents as markup or script", async () => {
    const payload = `</script><script>alert(1)</script><img src="x" onerror="alert(2)">`;
    const result: SyntheticResult = {
      name: `${payload}.ndjson`,
      nodes: [payload, "javascript:alert(3)"],
      timeline: [{ at: 1.5, text: payload }],
      events: [
        {
          node: payload,
          action: payload,
          args: { [payload]: payload },
          state: { x: payload, [payload]: { [payload]: 1 } },
          sent: [payload],
          began: 1,
        },
        {
          node: "javascript:alert(3)",
          action: "Go",
          received: payload,
          state: { x: "y".repeat(10_000_000) },
          began: 2,
          ended: 3,
        },
      ],
      failed: { event: 2, action: payload, conjunct: payload },
    };
    writeFileSync(file("evil.html"), await syntheticReport([result]));
    const { page, problems } = await openReport(browser, file("evil.html"));
    await page.getByRole("link", { name: "Overview" }).click();
    await page.getByRole("link", { name: "is not enabled" }).click();
    await page.locator(".failure").waitFor();
    expect(await page.getByRole("region", { name: "Operations" }).innerText()).toContain("<img src=");
    expect(await page.locator(".mark").textContent()).toContain("</script><script>");
    expect(await page.locator(".timeline-list li").textContent()).toBe(`+0.000 s ${payload}`);
    await page.getByRole("option").first().click();
    await page.getByText("State after the event").waitFor();
    expect(await page.locator("img, iframe, main script").count()).toBe(0);
    expect(problems).toEqual([]);
    expect(await page.locator("main").innerText()).toContain("<img src=");
  });

  test("groups 300 failures with 5 causes into 5 entries", { tags: "nightly" }, async () => {
    const results = Array.from({ length: 1000 }, (_, index): SyntheticResult => {
      const events = Array.from({ length: 60 }, (__, step) => ({
        node: `n${step % 3}`,
        action: "Go",
        state: { x: step + index },
      }));
      const failed = { event: 30, action: `Go${index % 5}`, conjunct: "ready" };
      return { name: `traces/${index}.ndjson`, events, ...(index < 300 && { failed }) };
    });
    writeFileSync(file("many.html"), await syntheticReport(results));
    const startTime = performance.now();
    const { page } = await openReport(browser, file("many.html"));
    console.log(
      `1000 traces: ${statSync(file("many.html")).size >> 10} KiB, open after ${Math.round(performance.now() - startTime)} ms`,
    );
    expect(await page.locator(".causes > li").count()).toBe(5);
    expect(await page.locator("h1").textContent()).toContain("5 causes in 300 of 1000 results");
  });

  test("renders only the visible rows of a trace with 100,000 events", { tags: "nightly" }, async () => {
    const events = Array.from({ length: 100_000 }, (_, step) => ({
      node: `n${step % 5}`,
      action: "Go",
      args: { by: step },
      state: { x: { "#at": [[`n${step % 5}`, step]] as const } },
      sent: [`m${step}`],
      ...(step > 7 && { received: `m${step - 7}` }),
    }));
    writeFileSync(file("long.html"), await syntheticReport([{ name: "long.ndjson", events }]));
    const { page } = await openReport(browser, file("long.html"), "#/run/0");
    const list = page.getByRole("listbox");
    await list.focus();
    const msPerStep = await page.evaluate(measureScrolling);
    console.log(`100,000 events: ${msPerStep.toFixed(1)} ms per scroll step`);
    await page.keyboard.press("End");
    await expectSelected(page, "100000 Go(by = 99999)");
    expect(await page.getByRole("option").count()).toBeLessThan(100);
  });
});

type Page = Awaited<ReturnType<typeof openReport>>["page"];

const POLLING = { timeout: 20_000 };

const expectInView = (element: Locator): Promise<void> =>
  expect.poll(() => isInView(element), POLLING).toBe(true);

const toLinks = (bars: readonly { readonly getAttribute: (name: string) => string }[]): readonly string[] =>
  bars.map((bar) => bar.getAttribute("href"));

/** Returns the links of each two bars of which the first is left of the second. */
const findDrawnOrder = (page: Page): Promise<unknown> =>
  page.evaluate(`[...document.querySelectorAll(".bar")].flatMap((left, _, bars) =>
    bars
      .filter((right) => left.getBoundingClientRect().right <= right.getBoundingClientRect().left)
      .map((right) => [left.hash, right.hash]))`);

/** Runs in the page. Lists the arrows that do not start and end at the border of their nodes, or leave the picture. */
const STRAY_ARROWS = `[...document.querySelectorAll(".edge")].filter((edge) => {
  const contains = (box, { x, y }) => x > box.x - 1 && x < box.x + box.width + 1 && y > box.y - 1 && y < box.y + box.height + 1;
  const nodes = [...document.querySelectorAll(".flow a")];
  const [from, to] = edge.textContent.split(/, then |:/).map((name) => nodes.find((node) => node.textContent === name)?.getBBox());
  const { x, y, width, height } = edge.getBBox();
  return !(
    contains(from, edge.getPointAtLength(0)) &&
    contains(to, edge.getPointAtLength(edge.getTotalLength())) &&
    [{ x, y }, { x: x + width, y: y + height }].every((corner) => contains(edge.ownerSVGElement.viewBox.baseVal, corner))
  );
}).map((edge) => edge.textContent)`;

const expectSelected = async (page: Page, text: string): Promise<void> => {
  await expect
    .poll(() => page.getByRole("listbox").getByRole("option", { selected: true }).textContent(), POLLING)
    .toContain(text);
};

/**
 * Runs in the page. Scrolls through the list in 60 steps, and returns the mean milliseconds per step,
 * including rendering.
 */
const measureScrolling = `(async () => {
  const list = document.querySelector(".event-list");
  const started = performance.now();
  for (let step = 1; step <= 60; step += 1) {
    list.scrollTop = (list.scrollHeight * step) / 61;
    await new Promise(requestAnimationFrame);
  }
  return (performance.now() - started) / 60;
})()` as unknown as () => Promise<number>;
