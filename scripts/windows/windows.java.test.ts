// @module-tag nightly
import { spawnSync } from "node:child_process";
import { cpSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import { globSync } from "tinyglobby";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { packageFile, packageRoot } from "../../harness/common/files.ts";
import { directoryForSuite } from "../../traces/fixtures/temporaryDirectory.ts";
import { followTutorial } from "../e2e/fixtures/followTutorial.ts";
import { normalizeOutput, pageCommands } from "../e2e/fixtures/readmeCommands.ts";
import { Wine, type ShellResult } from "./fixtures/wine.ts";

// The part `windows` of .ci/run installs Wine and PowerShell, and sets these variables.
const { WINDOWS_RUNTIMES = "", POWERSHELL = "" } = process.env;

const root = directoryForSuite();
const LONG = { timeout: 1_200_000 };

/** Vitest has native modules, which are installed for Linux only. */
const VITEST = "npx vitest run";

/** Creates a project with the package in node_modules. Its examples have CRLF line ends, as Git checks them out. */
const createProject = (project: string, shell: (line: string) => ShellResult) => {
  const installed = path.join(project, "node_modules", "tla-conformance");
  for (const name of ["dist", "docs", "languages", "package.json"])
    cpSync(packageFile(name), path.join(installed, name), { recursive: true });
  cpSync(packageFile("node_modules", "jiti"), path.join(project, "node_modules", "jiti"), {
    recursive: true,
  });
  for (const file of globSync("docs/example/**/*.{tla,cfg,ndjson,json,log,edn,mjs}", {
    cwd: installed,
    absolute: true,
  }))
    writeFileSync(file, readFileSync(file, "utf8").replaceAll("\n", "\r\n"));
  const manifest = { type: "module", devDependencies: { "tla-conformance": "*" } };
  writeFileSync(path.join(project, "package.json"), JSON.stringify(manifest));
  expectResult(shell("npm rebuild --ignore-scripts"), 0, "rebuilt");
  return installed;
};

const expectResult = ({ status, stdout, stderr }: ShellResult, exitCode: number, text: string) =>
  expect({ status, hasText: stdout.includes(text) }, stdout + stderr).toEqual({
    status: exitCode,
    hasText: true,
  });

describe.skipIf(WINDOWS_RUNTIMES === "")("in cmd.exe under Wine", LONG, () => {
  const wine = new Wine(path.join(root, "wine"));
  const project = path.join(wine.drive, "users", "dev", "My Code");
  const install = (directory: string) => {
    const installed = createProject(directory, (line) => wine.cmd(line, directory));
    // npm's own batch file relies on a `goto` to a missing label, at which Wine's cmd.exe stops.
    const shim = path.join(directory, "node_modules", ".bin", "tla-conformance.cmd");
    writeFileSync(shim, '@node "%~dp0..\\tla-conformance\\dist\\cli.js" %*\r\n');
    return installed;
  };
  const tool = (line: string, directory = project, variables = {}) =>
    wine.cmd(`npx tla-conformance ${line}`, directory, variables);

  beforeAll(async () => {
    await wine.start(WINDOWS_RUNTIMES);
    const installed = install(project);
    for (const name of ["docs", "languages"])
      cpSync(path.join(installed, name), path.join(project, name), { recursive: true });
  }, LONG.timeout);
  afterAll(() => wine.stop());

  test("doctor finds a resident JVM", () =>
    expectResult(tool("doctor"), 0, "short TLC runs can share a JVM"));

  test.each(pageCommands(readFileSync(packageFile("README.md"), "utf8")))(
    "README.md: $command",
    ({ command, exitCode, captured }) => {
      const result = wine.cmd(command, project);
      expectResult(result, exitCode, exitCode === 0 ? "conforms" : "diverges");
      if (captured)
        expect(normalizeOutput(result.stdout)).toEqual(
          expect.arrayContaining([...normalizeOutput(captured.text)]),
        );
    },
  );

  test("the tutorial works", () => {
    const directory = `${project} 2`;
    install(directory);
    followTutorial(directory, (line) => wine.cmd(line, directory), [VITEST]);
  });

  test("check --follow reports a divergence after a rotation", () => {
    const directory = path.join(project, "docs", "example", "patterns");
    writeFileSync(
      path.join(directory, "write.cjs"),
      `const fs = require("fs");
      const lines = fs.readFileSync("app.log", "utf8").split(/(?<=\\n)/);
      fs.writeFileSync("live.log", lines.slice(0, 3).join(""));
      const tool = require("child_process").spawn("npx tla-conformance check --follow live.log", { shell: true });
      tool.stdout.pipe(process.stdout);
      tool.stderr.on("data", (text) => {
        process.stderr.write(text);
        if (!text.includes("2 events") || fs.existsSync("live.log.1")) return;
        fs.renameSync("live.log", "live.log.1");
        fs.writeFileSync("live.log", lines[3]);
      });
      tool.on("exit", (status) => (process.exitCode = status));`,
    );
    const result = wine.cmd("node write.cjs", directory);
    expectResult(result, 1, "live.log:1: event 3, Release");
    expect(result.stdout).toContain("records: 4 read");
  });

  const python = path.join(project, "languages", "python");

  test("the Python example conforms", () => expectResult(tool("run", python), 0, "conforms"));

  test("a wrong trace fails its test in Python's unittest", () => {
    const directory = path.join(project, "docs", "example");
    const client = path.join(directory, "tla_conformance");
    cpSync(path.join(python, "package", "tla_conformance"), client, { recursive: true });
    cpSync(path.join(python, "tla.py"), path.join(client, "tla.py"));
    const source = [
      "import unittest",
      "from tla_conformance.testing import TraceValidator",
      "class Lock(unittest.TestCase):",
      ...["Acquire", "Release"].flatMap((action) => [
        `  def test_${action}(self):`,
        `    with TraceValidator() as trace: trace("Lock").step("${action}", {"c": "c1"})`,
      ]),
    ];
    writeFileSync(path.join(directory, "test_lock.py"), source.join("\n"));
    const TLA_CONFORMANCE = String.raw`C:\users\dev\My Code\node_modules\.bin\tla-conformance.cmd`;
    // Python under Wine cannot use the streams of a Unix process.
    wine.cmd("python -m unittest test_lock <Lock.cfg >output.txt 2>&1", directory, { TLA_CONFORMANCE });
    expect(readFileSync(path.join(directory, "output.txt"), "utf8")).toMatch(
      /diverges from Lock at Release[^]*Ran 2 tests[^]*\(failures=1\)/,
    );
  });

  test("a batch file with a space in its path starts as a driver", () => {
    writeFileSync(path.join(python, "my driver.cmd"), "@python %1\r\n");
    cpSync(path.join(python, "model.py"), path.join(python, "my model.py"));
    expectResult(tool(`replay --driver "'./my driver' 'my model.py'"`, python), 0, "conforms");
  });

  test("the package, the cache and the project may be outside the code page", () => {
    const home = path.join(wine.drive, "users", "Ярослав");
    cpSync(path.join(install(home), "docs", "example"), home, { recursive: true });
    mkdirSync(path.join(home, "Temp"));
    const variables = { LOCALAPPDATA: "C:\\users\\Ярослав\\Local", TEMP: "C:\\users\\Ярослав\\Temp" };
    for (const TLA_CONFORMANCE_PLAIN_TLC of ["0", "1"]) {
      const result = tool("check broken.ndjson --no-cache", home, {
        ...variables,
        TLA_CONFORMANCE_PLAIN_TLC,
      });
      expectResult(result, 1, "the spec expects c3, the trace has c2");
    }
    expectResult(tool("model", home, variables), 0, "conforms");
    expect(readdirSync(path.join(home, "Local"))).toContain("tla-conformance");
  });

  test("a path without a short name is named as the cause", () => {
    // Without a shell, no short name can be found.
    const variables = { LOCALAPPDATA: "C:\\Кэш", NODE_OPTIONS: "--require ./noShell.cjs" };
    writeFileSync(path.join(project, "noShell.cjs"), 'process.env.comspec = "missing.exe";');
    const { status, stdout } = wine.cmd(
      "node node_modules/tla-conformance/dist/cli.js doctor",
      project,
      variables,
    );
    expect(stdout).toMatch(/JAV006.*code page[^]*LOCALAPPDATA/);
    expect(status).not.toBe(0);
  });

  // `npm run conformance` would build first, and esbuild needs a DLL that Wine lacks.
  test("the implementation conforms to the published spec", () =>
    expectResult(
      wine.cmd("node dist/cli.js run --project published --out-dir C:/runs", packageRoot()),
      0,
      "conforms",
    ));
});

test.skipIf(POWERSHELL === "")("the tutorial works in PowerShell for Linux", LONG, () => {
  const cwd = path.join(root, "my project");
  const env = {
    ...process.env,
    VITEST: undefined,
    POWERSHELL_TELEMETRY_OPTOUT: "1",
    POWERSHELL_UPDATECHECK: "Off",
  };
  const shell = (line: string) =>
    spawnSync(POWERSHELL, ["-NoProfile", "-Command", line], { cwd, env, encoding: "utf8" });
  createProject(cwd, shell);
  followTutorial(cwd, shell, [VITEST]);
});
