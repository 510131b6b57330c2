import { execFile, spawn } from "node:child_process";
import { mkdtemp, readdir, readFile, writeFile } from "node:fs/promises";
import path from "node:path";
import { pathToFileURL } from "node:url";
import { expect, test } from "vitest";
import { directoryForSuite } from "../../../traces/fixtures/temporaryDirectory.ts";
import { packageFile } from "../../common/files.ts";
import { callCommand } from "../fixtures/callCommand.ts";

// End-to-end tests of the built command line: the exit codes and messages for user errors.

const tempDir = directoryForSuite();

interface ProcessResult {
  readonly code: number;
  readonly out: string;
  readonly err: string;
}

const runCli = (
  args: readonly string[],
  env: Readonly<Record<string, string>> = {},
): Promise<ProcessResult> =>
  new Promise((resolve) => {
    const nodeArgs = [packageFile("dist", "cli.js"), ...args];
    const options = { cwd: tempDir, env: { ...process.env, ...env }, maxBuffer: 64 * 1024 * 1024 };
    const child = execFile(process.execPath, nodeArgs, options, (_, out, err) => {
      resolve({ code: child.exitCode ?? -1, out, err });
    });
  });

const callCli = async (args: readonly string[]): Promise<ProcessResult> => {
  const { status, stdout, stderr } = await callCommand(args, tempDir);
  return { code: status ?? -1, out: stdout, err: stderr };
};

const write = async (name: string, text: string): Promise<string> => {
  const file = path.join(tempDir, name);
  await writeFile(file, text);
  return file;
};

const TICKER =
  "---- MODULE Ticker ----\nEXTENDS Naturals\nVARIABLE x\nInit == x = 0\nTick == x < 5 /\\ x' = x + 1\nNext == Tick\n====\n";

const expectNoStackTrace = ({ out, err }: ProcessResult): void => {
  expect(out + err).not.toMatch(/\n\s+at .*:\d+/);
};

test("reports a usage error for a missing command, an unknown command or an unknown option", async () => {
  for (const args of [[], ["frobnicate"], ["check", "--frobnicate", "x"], ["check"]]) {
    const result = await (args.length === 0 ? runCli : callCli)(args);
    expect([args, result.code]).toEqual([args, 64]);
    expectNoStackTrace(result);
  }
});

test("with --json, prints an error as a single JSON document on stdout", async () => {
  const result = await runCli(["check", "--json", "--frobnicate", "x"]);
  expect(result.code).toBe(64);
  expect(JSON.parse(result.out)).toMatchObject({
    verdict: null,
    errors: [{ code: "USE003", message: "unknown option '--frobnicate'" }],
  });
});

test("--help succeeds and shows examples", async () => {
  const result = await runCli(["--help"]);
  expect(result.code).toBe(0);
  expect(result.out).toContain("Examples:");
});

test("reports a usage error for an invalid number", async () => {
  expect((await callCli(["check", tempDir, "--jobs", "many"])).code).toBe(64);
});

test("reports bad input for a missing file and for a directory without traces", async () => {
  const spec = ["--spec", "Clock.tla", "--cfg", "Clock.cfg"];
  const missing = await callCli(["check", "missing.ndjson", ...spec]);
  expect(missing.code).toBe(65);
  expect(missing.out).toContain("missing.ndjson");
  const empty = await callCli(["check", await mkdtemp(path.join(tempDir, "empty-")), ...spec]);
  expect(empty.code).toBe(65);
});

test("reports bad input, with the file name, for a spec that does not parse", { tags: "slow" }, async () => {
  const spec = await write("Broken.tla", "---- MODULE Broken ----\nVARIABLE x\nInit == x = \n====\n");
  const cfg = await write("Broken.cfg", "INIT Init\nNEXT Next\n");
  const result = await runCli(["model", "--spec", spec, "--cfg", cfg]);
  expect(result.code).toBe(65);
  expect(result.out).toContain("Broken.tla");
  expectNoStackTrace(result);
});

test("warns about a cfg that assigns an undeclared constant", async () => {
  const spec = await write("Ticker.tla", TICKER);
  const cfg = await write("Ticker.cfg", "INIT Init\nNEXT Next\nCONSTANT Ghost = 3\n");
  const trace = await write(
    "ticker.ndjson",
    '{"format":"tla-trace","version":1,"spec":"Ticker"}\n{"seq":1,"action":"Tick","state":{"x":1}}\n',
  );
  const result = await callCli(["check", trace, "--spec", spec, "--cfg", cfg]);
  expect(result.code).toBe(0);
  expect(result.out).toMatch(/CFG020.*Ghost/);
  const validCfg = await write("Ticker.cfg", "INIT Init\nNEXT Next\n");
  expect((await callCli(["check", trace, "--spec", spec, "--cfg", validCfg])).code).toBe(0);
});

test("accepts a cfg in a different directory from the spec", { tags: "slow" }, async () => {
  const cfgDir = await mkdtemp(path.join(tempDir, "cfgs-"));
  const cfg = await write(
    path.join(path.basename(cfgDir), "Other.cfg"),
    "INIT Init\nNEXT Next\nCHECK_DEADLOCK FALSE\n",
  );
  const result = await callCli(["model", "--spec", path.join(tempDir, "Ticker.tla"), "--cfg", cfg]);
  expect([result.code, result.out]).toEqual([0, expect.stringContaining("conforms")]);
});

test("reports a malformed line as bad input, with its location, and still validates the other traces", async () => {
  const spec = path.join(tempDir, "Ticker.tla");
  const cfg = await write("Ticker2.cfg", "INIT Init\nNEXT Next\n");
  const header = '{"format":"tla-trace","version":1,"spec":"Ticker"}\n';
  const good = await write("good.ndjson", `${header}{"seq":1,"action":"Tick","state":{"x":1}}\n`);
  const truncated = await write("torn.ndjson", `${header}{"seq":1,"action":"Ti`);
  const result = await callCli(["check", good, truncated, "--json", "--spec", spec, "--cfg", cfg]);
  const report = JSON.parse(result.out) as {
    errors: { line: number; file: string }[];
    traces: { verdict: string }[];
  };
  expect(result.code).toBe(65);
  expect(report.errors.map(({ line }) => line)).toEqual([2]);
  expect(report.traces.map(({ verdict }) => verdict)).toEqual(["conforms"]);
});

test("reports a tool failure when Java is missing", async () => {
  const result = await runCli(["doctor"], { PATH: tempDir, JAVA_HOME: "" });
  expect(result.code).toBe(70);
  expect(result.out).toContain("Java");
});

test("does not report a missing temporary directory as missing Java", async () => {
  // Node's compile cache would create the directory, unless its parent is a file.
  const result = await runCli(["doctor"], { TMPDIR: path.join(import.meta.filename, "nowhere") });
  expect([result.code, result.out]).toEqual([70, expect.stringMatching(/TLC003.*nowhere/)]);
  expect(result.out).not.toContain("JAV0");
});

test("reports a tool failure for a file that is not a jar", { tags: "slow" }, async () => {
  const result = await runCli(["doctor", "--tla2tools", await write("fake.jar", "not a jar")]);
  expect(result.code).toBe(70);
  expect(result.out).toContain("fake.jar");
});

test.skipIf(process.platform === "win32")(
  "fails when the output cannot be written",
  { tags: "nightly" },
  async () => {
    await write("Ticker.tla", TICKER);
    await write("Ticker2.cfg", "INIT Init\nNEXT Next\n");
    const good = await write(
      "tick.ndjson",
      '{"format":"tla-trace","version":1,"spec":"Ticker"}\n{"seq":1,"action":"Tick","state":{"x":1}}\n',
    );
    const check = `check ${good} --spec ${tempDir}/Ticker.tla --cfg ${tempDir}/Ticker2.cfg`;
    const runInShell = async (line: string): Promise<readonly [number, string]> => {
      const cli = `"${process.execPath}" "${packageFile("dist", "cli.js")}"`;
      return new Promise((resolve) => {
        const child = execFile(
          "bash",
          ["-c", `set -o pipefail; ${cli} ${line}`],
          { cwd: tempDir },
          (_, __, err) => resolve([child.exitCode ?? -1, err]),
        );
      });
    };
    const diskFullResult = [
      70,
      expect.stringContaining("TLC003: the result cannot be written to stdout: ENOSPC"),
    ];
    expect(await runInShell(`${check} --json`)).toEqual([0, expect.any(String)]);
    expect(await runInShell(`${check} --json >/dev/full`)).toEqual(diskFullResult);
    expect(await runInShell(`${check} --no-cache 2>/dev/full`)).toEqual([70, ""]);
    expect(await runInShell("--help >/dev/full")).toEqual(diskFullResult);
    expect(await runInShell("--help | true")).toEqual([141, ""]);
  },
);

/** Writes a trace whose third event TLC never finishes evaluating, and returns the arguments to check it. */
const writeNonTerminatingTrace = async (): Promise<readonly string[]> => {
  const specs = packageFile("harness", "check", "fixtures", "specs");
  const trace = await write(
    "endless.ndjson",
    [
      '{"format":"tla-trace","version":1,"spec":"Endless"}',
      '{"seq":1,"action":"Up","state":{"n":1}}',
      '{"seq":2,"action":"Up","state":{"n":2}}',
      '{"seq":3,"action":"Spin"}',
      "",
    ].join("\n"),
  );
  return [trace, "--spec", path.join(specs, "Endless.tla"), "--cfg", path.join(specs, "Endless.cfg")];
};

/** Waits until a file contains a text. */
const waitForText = async (file: string, text: string): Promise<void> => {
  for (let attempt = 0; attempt < 300; attempt++) {
    const content = await readFile(file, "utf8").catch(() => "");
    if (content.includes(text)) return;
    await new Promise((resolve) => setTimeout(resolve, 100));
  }
  throw new Error(`${file} never contained ${text}`);
};

/** Waits until a directory has an entry, and returns the path of that entry. */
const waitForFirstEntry = async (parent: string): Promise<string> => {
  for (let attempt = 0; attempt < 300; attempt++) {
    const [name] = await readdir(parent).catch(() => []);
    if (name !== undefined) return path.join(parent, name);
    await new Promise((resolve) => setTimeout(resolve, 100));
  }
  throw new Error(`${parent} is still empty`);
};

/** Starts a check that never terminates, and sends SIGINT once `waitUntilReady` resolves. */
const interruptCheck = async (name: string, waitUntilReady: (runDir: string) => Promise<void>) => {
  const outDir = path.join(tempDir, name);
  const args = ["check", ...(await writeNonTerminatingTrace()), "--out-dir", outDir, "--no-cache"];
  const child = spawn(process.execPath, [packageFile("dist", "cli.js"), ...args], { cwd: tempDir });
  let out = "";
  child.stdout.on("data", (chunk: Buffer) => (out += chunk.toString()));
  const closed = new Promise<number | null>((resolve) => child.once("close", resolve));
  const runDir = await waitForFirstEntry(outDir);
  await waitUntilReady(runDir);
  child.kill("SIGINT");
  return { code: await closed, out, ownDir: runDir };
};

test("Ctrl-C while SANY parses the spec gives an inconclusive result, not an error", async () => {
  const { code, out } = await interruptCheck("early", () => Promise.resolve());
  expect([code, out]).toEqual([2, expect.stringContaining("INC061")]);
});

test("Ctrl-C prints and saves the partial results as inconclusive", async () => {
  const {
    code,
    out,
    ownDir: runDir,
  } = await interruptCheck("late", (dir) =>
    waitForText(path.join(dir, "batch-1", "search-1", "tlc.out"), '"matched":2'),
  );
  expect(code).toBe(2);
  expect(out).toMatch(/^inconclusive .*endless\.ndjson: 2 of 3 events matched$/mu);
  const savedVerdicts = await readFile(path.join(runDir, "verdicts.ndjson"), "utf8");
  expect(JSON.parse(savedVerdicts)).toMatchObject({ verdict: "inconclusive", matched: 2 });
});

test.each(["SIGINT", "SIGTERM"] as const)(
  "%s during a replay prints the differences found so far",
  { tags: "slow" },
  async (signal) => {
    const markerFile = path.join(tempDir, `${signal}.txt`);
    const deskDir = packageFile("docs", "example", "desk");
    const driver = await write(
      `${signal}.mjs`,
      `import { writeFileSync } from "node:fs";
import driver from ${JSON.stringify(pathToFileURL(path.join(deskDir, "driver.mjs")).href)};
let hasFailed = false;
export default {
  ...driver,
  start: async () => {
    driver.start();
    if (hasFailed) writeFileSync(${JSON.stringify(markerFile)}, "failed");
  },
  perform: async (step) => {
    // Much longer than this test may take for all steps.
    if (hasFailed) await new Promise((resolve) => setTimeout(resolve, 1000));
    if (step.action === "Serve" && driver.project().queue.length === 2) {
      hasFailed = true;
      throw new Error("two at once");
    }
    return driver.perform(step);
  },
};`,
    );
    const files = ["--spec", path.join(deskDir, "Desk.tla"), "--cfg", path.join(deskDir, "Desk.cfg")];
    const args = [packageFile("dist", "cli.js"), "replay", ...files, "--driver", driver];
    const child = spawn(process.execPath, args, { cwd: tempDir });
    let out = "";
    child.stdout.on("data", (chunk: Buffer) => (out += chunk.toString()));
    const closed = new Promise<number | null>((resolve) => child.once("close", resolve));
    await waitForText(markerFile, "failed");
    child.kill(signal);
    expect(await closed).toBe(1);
    expect(out).toContain("INC084: the replay ended early: stopped on request");
    expect(out).toContain("the implementation threw: two at once");
  },
);
