// @module-tag nightly
import { cpSync, readdirSync, readFileSync, realpathSync, writeFileSync } from "node:fs";
import path from "node:path";
import { deflateRawSync } from "node:zlib";
import { execa } from "execa";
import type { Browser } from "playwright-core";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { packageFile } from "../../harness/common/files.ts";
import { compareTraces } from "../../harness/oracles/corpus/fixtures/compare.ts";
import { SPECS } from "../../harness/oracles/corpus/fixtures/recordedGraph.ts";
import {
  installedToolchain as toolchain,
  SHARED_MEMORY_MIB,
} from "../../harness/tlc/fixtures/installedToolchain.ts";
import { everyMutant } from "../../impl/mutants/mutants.ts";
import { directoryForSuite } from "../../traces/fixtures/temporaryDirectory.ts";
import { browserFile, startBrowser } from "./fixtures/browser.ts";
import {
  collectReports,
  findDisagreements,
  findPageDisagreements,
  listFailures,
  readPart,
  replayFailuresOf,
  type Reports,
} from "./fixtures/reportAgreement.ts";
import { isExhaustive } from "../../traces/fixtures/nightly.ts";

// All formats of a report must agree on the failing event, its location, the enabled steps and the counts.
// CONFORMANCE_FULL=all tests every spec of the corpus and every mutant, instead of a sample.

const FIXTURES = path.join(import.meta.dirname, "fixtures", "agreement");

const root = directoryForSuite();
let directories = 0;
const newDirectory = (): string => path.join(realpathSync(root), String((directories += 1)));

const sample = <Item>(items: readonly Item[], interval: number): readonly Item[] =>
  items.filter((_, index) => isExhaustive || index % interval === 0);

/** The number of failures of each report that are opened in Chromium. */
const MAX_OPENED = 8;

let browser: Browser | undefined;
beforeAll(async () => {
  if (browserFile !== undefined) browser = await startBrowser();
});
afterAll(() => browser?.close());

const findAll = async (reports: Reports): Promise<readonly string[]> => [
  ...(await findDisagreements(reports)),
  ...(browser === undefined ? [] : await findPageDisagreements(browser, reports, MAX_OPENED)),
];

const expectAgreement = async (args: readonly string[], cwd?: string): Promise<Reports> => {
  const reports = await collectReports(args, newDirectory(), cwd);
  expect(listFailures(reports).length, reports.text).toBeGreaterThan(0);
  const disagreements = await findAll(reports);
  expect(disagreements, disagreements.join("\n")).toEqual([]);
  return reports;
};

/** Checks in the spec itself that each failure of a replay is located at the definition of its action. */
const expectDefinitions = (reports: Reports): void => {
  for (const { location, counterexample } of replayFailuresOf(reports)) {
    const { file = "", line = 0, column = 0 } = location ?? {};
    const action = counterexample.slice(1).at(-1)?.action;
    const text = readFileSync(path.resolve(reports.cwd, file), "utf8")
      .split("\n")
      [line - 1]?.slice(column - 1);
    if (action?.includes("@")) expect(action).toContain(`@${line}`);
    else expect(text).toMatch(new RegExp(`^(?:LOCAL )?${action?.replace(/.*!/, "") ?? "\\w+"}\\b.*==`));
  }
};

/** Copies the dimmer, whose actions share an operator, with a driver that has a bug. */
const createDimmer = (bug: string): string => {
  const directory = newDirectory();
  cpSync(FIXTURES, directory, { recursive: true });
  const driver = readFileSync(path.join(directory, "driver.txt"), "utf8");
  writeFileSync(path.join(directory, "driver.mjs"), driver.replace("BUG", bug));
  return directory;
};

const DIMMERS = {
  plain: ["--spec", "Dimmer.tla", "--cfg", "Dimmer.cfg"],
  instance: ["--spec", "Lamp.tla", "--cfg", "Lamp.cfg"],
  quint: ["--spec", "dimmer.qnt"],
} as const;

const checkDimmer = (kind: keyof typeof DIMMERS): Promise<Reports> => {
  const directory = createDimmer("");
  const prefix = kind === "instance" ? "Bulb!" : "";
  const spec = path.parse(DIMMERS[kind][1]).name;
  const write = (name: string, actions: readonly string[]): void => {
    const events = actions.map((action, index) => ({ seq: index + 1, action: prefix + action }));
    const lines = [{ format: "tla-trace", version: 1, spec }, ...events].map((line) => JSON.stringify(line));
    writeFileSync(path.join(directory, name), `${lines.join("\n")}\n`);
  };
  write("good.ndjson", ["Up", "Up", "Down", "Full"]);
  write("wrong.ndjson", ["Up", "Up", "Full"]);
  return expectAgreement(["check", "good.ndjson", "wrong.ndjson", ...DIMMERS[kind]], directory);
};

/** Returns the options that a driver needs if the spec has two namings. */
const selectOuterNames = (directory: string): readonly string[] => {
  const config = path.join(directory, "names.json");
  writeFileSync(config, JSON.stringify({ actionNames: "outer" }));
  return ["--config", config];
};

const replayDimmer = (
  kind: keyof typeof DIMMERS,
  bug: string,
  ...args: readonly string[]
): Promise<Reports> => {
  const directory = createDimmer(bug);
  const names = kind === "instance" ? selectOuterNames(directory) : [];
  return expectAgreement(
    ["replay", ...DIMMERS[kind], ...names, "--driver", "driver.mjs", ...args],
    directory,
  );
};

describe("the reports of a check", { timeout: 600_000 }, () => {
  test("agree on traces/invalid", async () => {
    await expectAgreement(["check", "traces/invalid"]);
  });

  test.each([
    ["bank/read-skew.edn", "bank/conformance.config.mjs"],
    ["final/held.ndjson", "conformance.config.json"],
    ["ids/stale.jsonl", "ids/conformance.config.mjs"],
    ["jobs/wrong", "jobs/conformance.config.mjs"],
    ["kv/stale.ndjson", "kv/conformance.config.json"],
    ["orders/orders.log", "orders/conformance.config.mjs"],
    ["pino/wrong.jsonl", "pino/conformance.config.mjs"],
    ["postgres/read-committed.ndjson", "postgres/conformance.config.mjs"],
    ["register/wrong.edn", "register/conformance.config.mjs"],
    ["replica/wrong.jsonl", "replica/conformance.config.mjs"],
    ["requests/run.ndjson", "requests/deadline.config.json"],
    ["txn/lost-update.edn", "txn/jepsen.config.mjs"],
  ])("agree on the example %s", async (log, config) => {
    await expectAgreement(["check", `docs/example/${log}`, "--config", `docs/example/${config}`]);
  });

  test("agree if the likeliest correction is that of an earlier event", async () => {
    const args = ["check", "lifo.ndjson", "--spec", "RWLock.tla", "--cfg", "RWLock.cfg"];
    expect((await expectAgreement(args, FIXTURES)).text).toMatch(
      /event 7, [^]*possible cause: lifo.ndjson:3: /,
    );
  });

  test.each([
    ["plain", "DA:10,1\nDA:11,4\n"],
    ["instance", "DA:10,1\nDA:11,4\n"],
    ["quint", "DA:7,1\nDA:9,4\n"],
  ] as const)("add up the callers of a shared operator: %s", async (kind, counts) => {
    expect((await checkDimmer(kind)).lcov).toContain(counts);
  });
});

describe("the reports of a replay", { timeout: 600_000 }, () => {
  test.each([
    ["plain", "stuck", [], "Dimmer.tla:12:1: step 2: level: "],
    ["plain", "start", [], "Dimmer.tla:5:1: initial state: level: "],
    ["plain", "throws", [], "Dimmer.tla:15:3: step 1: "],
    ["plain", "accepts", [], "Dimmer.tla:12:1: step 2: "],
    ["plain", "memory", ["--simulate", "50"], "Dimmer.tla:12:1: step 1: level: "],
    ["plain", "stuck", ["--path", "Up > Down > Up > Up"], "Dimmer.tla:12:1: step 4: level: "],
    ["plain", "start", ["--path", "Up"], "Dimmer.tla:5:1: initial state: level: "],
    ["plain", "stuck", ["--simulate", "20"], "Dimmer.tla:12:1: step 2: level: "],
    ["plain", "start", ["--simulate", "20"], "Dimmer.tla:5:1: initial state: level: "],
    ["plain", "race", ["--parallel", "--path", "Up | Up"], "Dimmer.tla:12:1: step 1: the last steps ran"],
    ["instance", "stuck", [], "Dimmer.tla:12:1: step 2: level: "],
    ["instance", "start", [], "Dimmer.tla:5:1: initial state: level: "],
    ["quint", "stuck", [], "dimmer.qnt:10:10: step 2: level: "],
    ["quint", "start", [], "dimmer.qnt:4:10: initial state: level: "],
    ["quint", "stuck", ["--simulate", "20"], "dimmer.qnt:10:10: step 2: level: "],
    ["quint", "stuck", ["--path", "Up > Up"], "dimmer.qnt:10:10: step 2: level: "],
  ] as const)("locate the failure: %s, %s, %j", async (kind, bug, args, line) => {
    expect((await replayDimmer(kind, bug, ...args)).text).toContain(`\n  ${line}`);
  });

  test("keep the mark of a disabled step in a walk", async () => {
    const { text } = await replayDimmer("plain", "memory");
    expect(text).toContain("  1. Down [disabled]\n  2. Up\n  Dimmer.tla:12:1: step 2: ");
  });

  test("locate a saved path, and the same path as a regression test", async () => {
    const directory = createDimmer("stuck");
    const config = { spec: "Dimmer.tla", cfg: "Dimmer.cfg", driver: "driver.mjs" };
    writeFileSync(path.join(directory, "conformance.config.json"), JSON.stringify(config));
    await collectReports(["replay", "--simulate", "20"], newDirectory(), directory);
    const [saved = ""] = readdirSync(path.join(directory, "regressions"));
    expectDefinitions(await expectAgreement(["replay", "--path", `regressions/${saved}`], directory));
    const reports = await expectAgreement(["run"], directory);
    expectDefinitions(reports);
    expect(reports.junit).toMatch(/regression tests" file="Dimmer.tla"/);
  });

  test("keep the location when shards are merged in another directory", async () => {
    const [first, second] = [createDimmer("stuck"), createDimmer("stuck")];
    const cli = (cwd: string, ...args: readonly string[]) =>
      execa(process.execPath, [packageFile("dist", "cli.js"), ...args], { cwd, reject: false });
    for (const shard of [1, 2])
      await cli(
        first,
        "replay",
        ...DIMMERS.plain,
        "--driver",
        "driver.mjs",
        "--shard",
        `${shard}/2`,
        "--reporter",
        `blob=${second}/blobs/${shard}.blob`,
      );
    const { stdout } = await cli(second, "merge-shards", "blobs/1.blob", "blobs/2.blob");
    expect(stdout).toContain("\n  Dimmer.tla:12:1: step 2: ");
  });

  const mutants = everyMutant.filter(({ name }) => name !== "obeys-old-cession");
  test.for(sample(mutants, 8))("agree on the mutant $name", async ({ name }, { skip }) => {
    const args = ["--project", "election", "--cfg", "spec/election/two-servers.cfg", "--mutant", name];
    const reports = await collectReports(["replay", ...args], newDirectory());
    expect(reports.json.errors).toEqual([]);
    if (reports.json.verdict === "conforms") skip("only a larger model kills this mutant");
    expect(await findAll(reports), reports.text).toEqual([]);
    expectDefinitions(reports);
  });
});

const REJECTING_DRIVER = `let state;
export default { kind: "stateful", start: (initial) => { state = initial; }, perform: () => "never", project: () => state };`;

describe("the reports on the corpus", { timeout: 600_000 }, () => {
  const names = readdirSync(SPECS).flatMap((file) => (file.endsWith(".cfg") ? [file.slice(0, -4)] : []));
  const selected = [...new Set([...sample(names, 8), ...names.filter((name) => name.includes("Instance"))])];
  const filesOf = (name: string) => ["--spec", `${SPECS}/${name}.tla`, "--cfg", `${SPECS}/${name}.cfg`];

  test.each(selected)("agree on the logs of %s", async (name) => {
    if (!toolchain.ok) throw new Error("no toolchain");
    const runDir = newDirectory();
    const session = {
      toolchain: toolchain.value,
      runDir,
      memoryMiB: SHARED_MEMORY_MIB,
      jobs: 1,
      progress: () => undefined,
    };
    await compareTraces(name, session, { seed: 1, walks: 6, isolateEvery: 0, reasons: "none" });
    const directory = path.join(runDir, "together");
    const logs = readdirSync(directory).filter((file) => /^\d+\.ndjson$/.test(file));
    await expectAgreement(["check", ...logs, ...filesOf(name)], directory);
  });

  test.each(selected)("locate the actions of %s", async (name) => {
    const driver = path.join(root, "rejecting.mjs");
    writeFileSync(driver, REJECTING_DRIVER);
    expectDefinitions(
      await expectAgreement(["replay", ...filesOf(name), ...selectOuterNames(root), "--driver", driver]),
    );
  });
});

describe("a report that is made wrong", { timeout: 600_000 }, () => {
  const originals = new Map<string, Reports>();
  beforeAll(async () => {
    originals.set("check", await checkDimmer("plain"));
    originals.set("replay", await replayDimmer("plain", "stuck"));
  }, 600_000);

  /** Edits the JSON of every part of a page. */
  const editPage = (html: string, from: string, to: string): string =>
    html.replaceAll(/(id="part(\d+)">)[^<]*/g, (_, start: string, part: string) => {
      const json = JSON.stringify(readPart({ html }, Number(part))).replaceAll(from, to);
      return start + deflateRawSync(json).toString("base64");
    });

  test.for([
    ["check", "text", "event 3,", "event 2,", "text: event"],
    ["check", "text", "ndjson:4:", "ndjson:3:", "text: location"],
    ["check", "text", "2 of 3 events", "1 of 3 events", "text: counts"],
    ["check", "text", "actions:\n    Down", "actions:\n    Up", "text: enabled steps"],
    ["check", "text", "coverage: 3", "coverage: 2", "text: coverage"],
    ["check", "sarif", '"startLine": 4', '"startLine": 3', "sarif: last event"],
    ["check", "github", "line=4", "line=3", "github: locations"],
    ["check", "junit", 'failures="1"', 'failures="0"', "junit: count"],
    ["check", "lcov", "FNDA:4,Up", "FNDA:3,Up", "lcov: actions"],
    ["check", "lcov", "DA:11,4", "DA:11,0", "page: line counts"],
    ["check", "html", '"event":3', '"event":2', "page: failing event"],
    ["check", "html", '"enabled":[{"action":"Down"', '"enabled":[{"action":"Up"', "page: enabled steps"],
    ["check", "html", '"taken":4', '"taken":3', "html: coverage"],
    ["replay", "text", ":12:1: step 2", ":12:1: step 3", "text: first location"],
    ["replay", "sarif", "Dimmer.tla", "Dimmer.cfg", "sarif: locations"],
    ["replay", "junit", "Dimmer.tla", "Dimmer.cfg", "junit: files"],
    ["replay", "html", '"seq":2', '"seq":3', "page: failing step"],
    ["replay", "html", "at step 2", "at 6 steps", "html: counts"],
  ] as const)("is noticed: %s, %s, %j", async ([command, format, from, to, expected], { skip }) => {
    const original = originals.get(command);
    if (original === undefined || (expected.startsWith("page") && browser === undefined)) return skip();
    const changed =
      format === "html" ? editPage(original.html, from, to) : original[format].replaceAll(from, to);
    const reports = { ...original, [format]: changed, htmlFile: `${newDirectory()}.html` };
    writeFileSync(reports.htmlFile, reports.html);
    const disagreements = await (expected.startsWith("page") ? findAll(reports) : findDisagreements(reports));
    expect(disagreements).toContainEqual(expect.stringContaining(expected));
  });
});
