import { mkdirSync, writeFileSync } from "node:fs";
import path from "node:path";
import { expect, it } from "vitest";
import { directoryForSuite } from "../../../traces/fixtures/temporaryDirectory.ts";
import { isInside } from "../../common/files.ts";
import { createDataFileTracker } from "./dataFiles.ts";
import { findWatchInputs, matchesInput } from "./inputs.ts";

const root = directoryForSuite();

const inRoot = (file: string): string => path.join(root, file);
for (const directory of ["app", "spec", "named"]) mkdirSync(inRoot(directory));
writeFileSync(inRoot("app/model"), "");
const config = inRoot("app/conformance.config.json");
writeFileSync(
  config,
  JSON.stringify({
    spec: "../spec/Lock.tla",
    cfg: "../spec/Lock.cfg",
    traces: ["logs/*/node-*.txt"],
    driver: { command: ["./model", "."] },
  }),
);

const watchedFiles = async (
  args: readonly string[],
  files: readonly string[],
): Promise<readonly string[]> => {
  const inputs = await findWatchInputs({ config }, args);
  return files.filter((file) => inputs.some((input) => matchesInput(inRoot(file), input)));
};

it("watches the driver and the logs from the config file and the command line, including new logs", async () => {
  const inputFiles = ["app/logs/new/node-1.txt", "named/deep/a.log", "app/model"];
  const otherFiles = ["app/logs/new/notes.md", "app/debug.log", "spec/tlc.log", "named/a.png"];
  expect(await watchedFiles(["check", inRoot("named")], [...inputFiles, ...otherFiles])).toEqual(inputFiles);
});

it("does not watch logs for replay, because the implementation may write them", async () => {
  expect(await watchedFiles(["replay"], ["app/logs/new/node-1.txt", "app/model"])).toEqual(["app/model"]);
});

it("watches the spec's directory, even outside the project", async () => {
  const inputs = await findWatchInputs({ config }, ["check"]);
  expect(inputs.some(({ location }) => isInside(location, inRoot("spec/Other.tla")))).toBe(true);
});

const writeFiles = (files: Readonly<Record<string, string>>): void => {
  for (const [file, text] of Object.entries(files)) {
    mkdirSync(path.dirname(inRoot(file)), { recursive: true });
    writeFileSync(inRoot(file), text);
  }
};

it("ignores the classes that a {java} driver compiles, which would trigger one rerun after another", async () => {
  const settings = { spec: "Lock.tla", cfg: "Lock.cfg", driver: { command: ["{java}", "Model"] } };
  writeFiles({ "maven/conformance.config.json": JSON.stringify(settings) });
  const inputs = await findWatchInputs({ config: inRoot("maven/conformance.config.json") }, ["replay"]);
  expect(inputs.find(({ isOutput }) => isOutput === true)?.location).toBe(inRoot("maven/target"));
});

/**
 * Writes the files, of which the first is the config file. Returns the other files that are not watched
 * (`missed`), and those that are watched as data files (`data`).
 */
const classifyFiles = async (files: Readonly<Record<string, string>>) => {
  writeFiles(files);
  const [configFile = "", ...otherFiles] = Object.keys(files);
  const inputs = await findWatchInputs({ config: inRoot(configFile) }, ["check"]);
  const matchingFiles = (candidates: typeof inputs) =>
    otherFiles.filter((file) => candidates.some((input) => matchesInput(inRoot(file), input)));
  return {
    missed: otherFiles.filter((file) => !matchingFiles(inputs).includes(file)),
    data: matchingFiles(inputs.filter((input) => input.isData)),
  };
};

it("watches the files that a Quint spec imports from other directories, even if it has errors", async () => {
  const watched = await classifyFiles({
    "qnt/p/conformance.config.json": JSON.stringify({ spec: "main.qnt" }),
    "qnt/p/main.qnt": 'module main { import a(N = 1) as A from /* shared */\n"../lib/a" // from "../lib/old"',
    "qnt/lib/a.qnt": 'module a { val url = "http://a" import b.* from "./deep/b" }',
    "qnt/lib/deep/b.qnt": 'module b { import a.* from "../a" }',
    "qnt/lib/old.qnt": "",
  });
  expect(watched).toEqual({ missed: ["qnt/lib/old.qnt"], data: [] });
});

it("watches the files that the config file imports and reads, even if it fails to load", async () => {
  const watched = await classifyFiles({
    "js/p/conformance.config.mjs": 'import "./conv/map.mjs"; import "./missing.mjs";',
    "js/p/conv/map.mjs": 'import "../../common/k.js"; read(new URL("./data.txt", url), `${here}/more.csv`);',
    "js/p/conv/data.txt": "",
    "js/p/conv/more.csv": "",
    "js/common/k.ts": 'export * from "./deep";',
    "js/common/deep/index.ts": "",
    "js/common/other.ts": "",
  });
  expect(watched).toEqual({
    missed: ["js/common/other.ts"],
    data: ["js/p/conv/data.txt", "js/p/conv/more.csv"],
  });
});

it.each([
  { name: "file", command: ["python3", "../tools/ev.py"] },
  { name: "shell", command: ["sh", "-c", "python3 ../tools/ev.py"] },
  { name: "module", command: ["python3", "-m", "start"] },
])(
  "watches a fromLog program given as a $name, and the files that it imports and reads",
  async ({ name, command }) => {
    const watched = await classifyFiles({
      [`${name}/p/conformance.config.json`]: JSON.stringify({
        spec: "A.tla",
        cfg: "A.cfg",
        fromLog: { command },
      }),
      [`${name}/p/start.py`]: name === "module" ? 'run_path("../tools/ev.py")' : "",
      [`${name}/tools/ev.py`]: "import json, names\nfrom parts import (\n  one,\n)",
      [`${name}/tools/names.py`]: 'open(HERE / "names.txt")',
      [`${name}/tools/names.txt`]: "",
      [`${name}/tools/parts/one.py`]: "from .two import X",
      [`${name}/tools/parts/two.py`]: "",
    });
    expect(watched.missed).toEqual(name === "module" ? [] : [`${name}/p/start.py`]);
    expect(watched.data).toEqual([`${name}/tools/names.txt`]);
  },
);

it("watches the directories on a class path, except ancestors of the project", async () => {
  const command = ["java", "-cp", "..:../classes", "Ev"];
  const text = JSON.stringify({ spec: "A.tla", cfg: "A.cfg", fromLog: { command } });
  writeFiles({ "jvm/p/conformance.config.json": text, "jvm/classes/Ev.class": "" });
  const inputs = await findWatchInputs({ config: inRoot("jvm/p/conformance.config.json") }, ["check"]);
  expect(inputs.map(({ location }) => location)).toContain(inRoot("jvm/classes"));
  expect(inputs.map(({ location }) => location)).not.toContain(inRoot("jvm"));
});

it("reruns when a data file changes during a run, but does not loop", () => {
  const [tracker, files] = [createDataFileTracker(), [inRoot("data.txt")]];
  const runWriting = (text: string) => {
    writeFiles({ "data.txt": text });
    return tracker.afterRun(files);
  };
  expect(["a", "bb", "ccc"].map(runWriting)).toEqual([[], files, []]);
  expect(tracker.hasChanged(inRoot("data.txt"))).toBe(false);
  writeFiles({ "data.txt": "saved" });
  expect(tracker.hasChanged(inRoot("data.txt"))).toBe(true);
});

it("watches the files in a --driver command", async () => {
  const file = inRoot("named/my model.py");
  writeFileSync(file, "");
  const inputs = await findWatchInputs({ config, driver: `python3 "${file}"` }, ["replay"]);
  expect(inputs.some((input) => matchesInput(file, input))).toBe(true);
});
