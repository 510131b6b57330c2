// @module-tag slow
import { spawnSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import os from "node:os";
import path from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { packageFile } from "../../harness/common/files.ts";
import { browserFile, openReport, startBrowser } from "./fixtures/browser.ts";
import { callCommand } from "../../harness/cli/fixtures/callCommand.ts";

// Runs the commands on a real Quint spec, and checks that their reports have no TLA+.

const SPEC = `module shop {
  type Sale = Sold((str, int)) | Nothing
  var stock: int -> int
  var queue: List[{ who: str, sku: int }]
  var OTHER: Sale

  action init = all { stock' = Map(1 -> 2, 2 -> 1), queue' = [], OTHER' = Nothing }

  action order(who: str, sku: int): bool = all {
    stock.get(sku) > 0,
    stock' = stock.setBy(sku, n => n - 1),
    queue' = queue.append({ who: who, sku: sku }),
    OTHER' = Sold((who, sku)),
  }

  action ship(i: int): bool = all {
    match OTHER { | Sold(sale) => sale._2 < 2 or queue.length() > 1 | Nothing => false },
    queue[i].sku == 1,
    if (queue.length() > 2) all {
      queue' = [],
    } else queue' = queue.tail(),
    stock' = stock,
    OTHER' = OTHER,
  }

  action step = any {
    nondet sku = stock.keys().oneOf()
    order("a", sku),
    nondet i = queue.indices().oneOf()
    ship(i),
  }

  action careless = any { order("a", 1), ship(1) }
  val inStock = stock.keys().forall(sku => stock.get(sku) > 0)
}
`;

const DRIVER = `export default {
  kind: "stateful",
  start: () => {},
  perform: () => true,
  project: () => ({ queue: [], OTHER: "Nothing" }),
};`;

const order = (sku: number) => ({ action: "order", args: { who: "a", sku } });
const ship = (i: number) => ({ action: "ship", args: { i } });

const TRACES = {
  guard: [order(2), order(1), ship(0)],
  match: [order(2), ship(0)],
  state: [{ ...order(1), state: { queue: [{ who: "a", sku: 2 }], stock: { 1: 0, 2: 1 }, OTHER: "Nothing" } }],
  right: [order(1), ship(0)],
  error: [order(1), ship(1)],
};

const directory = mkdtempSync(path.join(os.tmpdir(), "quint-reports-"));
const file = (name: string): string => path.join(directory, name);

const DEBUGGER_INPUT = [
  "state",
  "OTHER",
  "stock.keys().mapBy(k => (k, queue[0].sku))",
  "queue[1]",
  "1) import x",
  "set OTHER = Nothing",
  'take order(who = "a", sku = 1)',
].join("\n");

const run = async (command: string, ...args: readonly string[]): Promise<string> => {
  const spec = command.startsWith("merge") ? [] : ["--spec", "shop.qnt"];
  const words = [...command.split(" "), ...args, ...spec];
  // The debugger reads standard input, and `merge` must not depend on what `check` has loaded.
  const { stdout } = !/^(?:debug|merge)/.test(command)
    ? await callCommand(words, directory)
    : spawnSync(process.execPath, [packageFile("dist", "cli.js"), ...words], {
        cwd: directory,
        encoding: "utf8",
        input: DEBUGGER_INPUT,
      });
  expect(stdout).not.toMatch(/\|->|<<|:>|\.tla\b|OTHER_1|Quint_|\bcfg\b|\.(?:tag|value)\b/);
  return stdout;
};

afterAll(() => rmSync(directory, { recursive: true, force: true }));

describe("reports about a Quint spec", () => {
  let checkText = "";
  beforeAll(async () => {
    writeFileSync(file("shop.qnt"), SPEC);
    writeFileSync(file("driver.mjs"), DRIVER);
    for (const [name, events] of Object.entries(TRACES)) {
      const header = { format: "tla-trace", version: 1, spec: "shop" };
      const lines = [header, ...events.map((event, index) => ({ seq: index + 1, ...event }))];
      writeFileSync(file(`${name}.ndjson`), lines.map((line) => `${JSON.stringify(line)}\n`).join(""));
    }
    checkText = await run(
      "check guard.ndjson state.ndjson match.ndjson right.ndjson --lcov lcov.info --reporter html=report.html",
      "--reporter=blob=check.blob",
    );
  });

  test("quote a false condition with its values and line", () => {
    expect(checkText).toContain(
      'queue[i].sku == 1, where queue[i].sku = 2 and queue[i] = { who: "a", sku: 2 } and i = 0 (shop.qnt:18:5)',
    );
  });

  test("quote the arm of a match, and not the test that selects it", () => {
    expect(checkText).toContain("this condition is false: sale._2 < 2");
    expect(checkText).not.toContain("match OTHER");
  });

  test("show the differences of a state", () => {
    expect(checkText).toContain("queue[0].sku: the spec expects 1, the trace has 2");
    expect(checkText).toContain("stock.get(1): the spec expects 1, the trace has 0");
    expect(checkText).toContain('OTHER: the spec expects Sold(("a", 1)), the trace has Nothing');
  });

  test("are the same after merge", async () => {
    expect(await run("merge-shards check.blob --reporter github")).toContain(
      "queue[0].sku: the spec expects 1, the trace has 2",
    );
  });

  test("mark the covered lines", () => {
    expect(checkText).toContain("ship: all { queue' = [], } (shop.qnt:19:29)");
    expect(readFileSync(file("lcov.info"), "utf8").split("\n")).toEqual(
      expect.arrayContaining(["SF:shop.qnt", "FN:16,ship", "DA:18,1", "DA:20,0"]),
    );
  });

  test("locate an evaluation error", { tags: "nightly" }, async () => {
    expect(await run("check error.ndjson --step careless")).toContain(
      'shop.qnt:18:5: queue[i] in ship cannot be evaluated: [{ who: "a", sku: 1 }] has no such index or key',
    );
  });

  test("show a counterexample", { tags: "nightly" }, async () => {
    const text = await run("model --invariant inStock");
    expect(text).toMatch(/2: order\(who = "a", sku = \d\)/);
    expect(text).toContain("stock = Map(1 -> 2, 2 -> 1)");
  });

  test("show a failed test in each mode", { tags: "nightly" }, async () => {
    for (const mode of [[], ["--simulate", "2"], ["--path", 'order(who = "a", sku = 1)']])
      expect(await run("replay --driver driver.mjs", ...mode), mode.join(" ")).toMatch(
        /OTHER: the spec expects Sold\(\("a", \d\)\), the implementation has Nothing/,
      );
  });

  test("locate an evaluation error in the state graph", { tags: "nightly" }, async () => {
    expect(await run("graph --step careless")).toMatch(
      /shop.qnt:18:5: queue\[i\] in ship .* stock = Map\(1 -> 1, 2 -> 1\)/,
    );
  });

  test("read and show Quint in the debugger", { tags: "nightly" }, async () => {
    expect((await run("debug match.ndjson")).split("\n")).toEqual(
      expect.arrayContaining([
        '  queue = [{ who: "a", sku: 2 }]',
        'Sold(("a", 2))',
        "Map(1 -> (1, 2), 2 -> (2, 2))",
        'cannot evaluate the expression: [{ who: "a", sku: 2 }] has no such index or key',
        "cannot evaluate the expression: import is only allowed in the spec",
        "diverges, 1 of 2 events matched",
        'order(who = "a", sku = 1)',
      ]),
    );
  });

  test("say that a graph file dictates the picks inside an action", { tags: "nightly" }, async () => {
    const draw =
      "action draw = { nondet n = Set(0, 1).oneOf() all { stock' = Map(1 -> n), queue' = queue, OTHER' = OTHER } }";
    writeFileSync(file("shop.qnt"), SPEC.replace(/\}\n$/, `  ${draw}\n  action drawing = any { draw }\n}\n`));
    expect(await run("graph --step drawing --out drawing.json")).toContain("replay --emit json");
    expect(await run("graph --step drawing")).not.toContain("replay --emit json");
    writeFileSync(file("shop.qnt"), SPEC);
  });

  test.skipIf(browserFile === undefined)("show source and values in HTML", { tags: "nightly" }, async () => {
    const browser = await startBrowser();
    try {
      const guard = await openReport(browser, file("report.html"), "#/run/0");
      expect(await guard.page.locator("figure.source mark").textContent()).toBe("queue[i].sku == 1");
      expect(await guard.page.locator("figcaption").textContent()).toBe("shop.qnt:18");
      const state = await openReport(browser, file("report.html"), "#/run/1");
      expect(await state.page.locator("dl.state").textContent()).toContain("Map(1 -> 0, 2 -> 1)");
      const source = await openReport(browser, file("report.html"), "#/spec/0");
      expect(await source.page.locator(".module .never").first().textContent()).toContain(
        "queue.length() > 2",
      );
      expect([guard, state, source].flatMap(({ problems }) => problems)).toEqual([]);
    } finally {
      await browser.close();
    }
  });
});
