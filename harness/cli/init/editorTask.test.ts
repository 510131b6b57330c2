import { mkdirSync, writeFileSync } from "node:fs";
import path from "node:path";
import { expect, it } from "vitest";
import { directoryForTest } from "../../../traces/fixtures/temporaryDirectory.ts";
import type { Installation } from "../session/installation.ts";
import { createEditorTask, editorTaskFile } from "./editorTask.ts";
import { locate, matchProblems } from "./fixtures/matchProblems.ts";

// scripts/e2e/editorTask.java.test.ts applies the matchers to real output.

const LINUX: Installation = { env: { PATH: "/opt/bin" }, platform: "linux", executable: null };
const SYSTEMS = [{ specFile: "my spec/Lock.tla", libraries: [] }];

const locationsIn = (output: string): readonly string[] =>
  matchProblems(createEditorTask(SYSTEMS, LINUX), output).map(locate);

const wheel = (env: Installation["env"]): Installation => ({
  ...LINUX,
  env: { PATH: path.resolve(".venv/bin"), ...env },
  executable: path.resolve(".venv/bin/tla-conformance"),
  sitePackages: path.resolve(".venv/lib/site-packages"),
});

it.each([
  ["npm", LINUX, "npx tla-conformance run"],
  ["an executable on the PATH", { ...LINUX, executable: "/opt/bin/tla-conformance" }, "tla-conformance run"],
  ["a path with spaces", { ...LINUX, executable: "/my tools/tla" }, "'/my tools/tla' run"],
  ["pipx", { ...wheel({ PATH: "/opt/bin" }), executable: "/opt/bin/tla-conformance" }, "tla-conformance run"],
  ["pip in an activated environment", wheel({}), "./.venv/bin/tla-conformance run"],
  [
    "uv",
    wheel({ UV_RUN_RECURSION_DEPTH: "1", VIRTUAL_ENV: path.resolve(".venv") }),
    "uv run tla-conformance run",
  ],
])("runs the command as it was installed: %s", (_, installation, command) => {
  const { text } = editorTaskFile(createEditorTask(SYSTEMS, installation));
  expect(JSON.parse(text)).toMatchObject({ version: "2.0.0", tasks: [{ command }] });
});

it.each([
  [
    String.raw`  C:\my logs\a.log:5: event 4, Get(url = "a:1: b") is not allowed`,
    String.raw`error C:\my logs\a.log:5`,
  ],
  [
    String.raw`  logs\messages:5: Safety: this condition is false: x (Lock.tla:1:2)`,
    String.raw`error logs\messages:5`,
  ],
  [
    String.raw`  \\host\share\a.log:5: Get(k = 1) cannot be linearized`,
    String.raw`error \\host\share\a.log:5`,
  ],
  ["  D:/my spec/Lock.tla:22:1: step 3: x: the spec expects 1", "error D:/my spec/Lock.tla:22:1"],
  ["  Lock.tla:11:1: initial state: x: the spec expects 1", "error Lock.tla:11:1"],
  [
    String.raw`error SPC034 C:\Files (x86)\Lock.tla:22:18: see a:1: b`,
    String.raw`error SPC034 C:\Files (x86)\Lock.tla:22:18`,
  ],
  [String.raw`  warning TRC019 c:\logs\a.log:7: truncated`, String.raw`warning TRC019 c:\logs\a.log:7`],
  ["  the config file expects a divergence at bugs/a.log:4: c1 keeps the lock", "error bugs/a.log:4"],
  [
    "  TLC cannot compute the initial states: Lock.tla:13:18: Tail(s) in Init",
    "error my spec/Lock.tla:13:18",
  ],
])("locates %s", (line, location) => expect(locationsIn(line)).toEqual([location]));

it.each([
  "[  1.5 s] logs/a.log:5 does not match the spec; looking for the reason",
  "  possible cause: logs/a.log:3: event 2 is swapped with event 1",
  "    the operation was invoked at logs/a.log:2",
  "  related operations:\n    logs/a.log:2: Write(v = 101) by a",
  '  1. Connect(to = "a.example:80: x")',
  "  at 12:30:01: leader elected",
  "  10.0.0.1:2379: down",
  "    Acquire: holder = Nobody (Lock.tla:21:8)",
  "  Lock.tla:22 in Acquire: holder = Nobody",
  "acknowledged TRC019 logs/a.log:7: truncated. Reason: known",
  "warning VAC001: Lock.tla:1:2: is never true",
  "error CFG011 Lock.cfg: as in Lock.tla:3: no line of this file",
])("ignores %s", (lines) => expect(locationsIn(lines)).toEqual([]));

it("finds each module in its own directory", () => {
  const root = directoryForTest();
  const files = {
    "a/MCRaft.tla": "",
    "a/Shared.tla": "",
    "lib/Raft.tla": "",
    "lib/Shared.tla": "",
    "q/my bank.qnt": 'import x.* from "../common/x"',
    "common/x.qnt": "",
  };
  for (const [file, text] of Object.entries(files)) {
    mkdirSync(path.dirname(path.join(root, file)), { recursive: true });
    writeFileSync(path.join(root, file), text);
  }
  const task = createEditorTask([
    { specFile: path.join(root, "a/MCRaft.tla"), libraries: [path.join(root, "lib")] },
    { specFile: path.join(root, "q/my bank.qnt"), libraries: [] },
  ]);
  const output = ["MCRaft.tla", "Raft.tla", "Shared.tla", "Later.tla", "my bank.qnt", "../common/x.qnt"]
    .map((name) => `    this condition is false: f(x) (${name}:1:2)`)
    .join("\n");
  expect(matchProblems(task, output).map(({ file }) => path.resolve(file))).toEqual(
    ["a/MCRaft.tla", "lib/Raft.tla", "a/Shared.tla", "a/Later.tla", "q/my bank.qnt", "common/x.qnt"].map(
      (file) => path.join(root, file),
    ),
  );
});
