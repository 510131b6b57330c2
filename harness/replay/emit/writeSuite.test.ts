import { mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import { beforeEach, describe, expect, it } from "vitest";
import { directoryForSuite } from "../../../traces/fixtures/temporaryDirectory.ts";
import { createLabel, indexGraph, type StateGraph } from "../graph/stateGraph.ts";
import { packageFile } from "../../common/files.ts";
import type { LoadedSpec } from "../../spec/load/loadSpec.ts";
import { readModules } from "../../spec/load/modules.ts";
import { int } from "../../spec/values/value.ts";
import { readSuite } from "./readSuite.ts";
import { relativeImport, runnerText, suiteSources, writeSuite } from "./writeSuite.ts";

const root = directoryForSuite();
let directory = "";
let count = 0;
beforeEach(() => {
  directory = path.join(root, String((count += 1)));
});

const graph: StateGraph = indexGraph({
  states: 2,
  initial: [0],
  labels: [createLabel("Up", {})],
  from: Int32Array.of(0),
  to: Int32Array.of(1),
  label: Int32Array.of(0),
  beyond: 0,
  cutLabels: () => [],
  stateOf: (state) => new Map([["n", int(state)]]),
});
const head = {
  name: "small",
  command: "tla-conformance replay",
  sources: [],
  actions: ["Next"],
  modelValues: ["S1"],
};

const write = (overrides: { readonly graph?: StateGraph; readonly runner?: string } = {}) =>
  writeSuite(
    { header: head, graph: overrides.graph ?? graph },
    { directory, runner: overrides.runner ?? runnerText("small", directory, DRIVER) },
  );
const DRIVER = path.join(directory, "driver.ts");

const codes = (result: Awaited<ReturnType<typeof write>>): readonly string[] =>
  result.ok ? [] : result.problems.map(({ code }) => code);

describe("writeSuite", () => {
  it("writes a readable suite file and a runner, and can overwrite them", async () => {
    const first = await write();
    expect(first.ok && first.value.files.map((file) => path.basename(file))).toEqual([
      "small.suite.txt",
      "small.test.ts",
    ]);
    const content = (): string => readFileSync(path.join(directory, "small.suite.txt"), "utf8");
    const before = content();
    expect(codes(await write())).toEqual([]);
    expect(content()).toBe(before);
    const result = readSuite(path.join(directory, "small.suite.txt"));
    expect(result.ok && result.value.header).toEqual(head);
    expect(readdirSync(directory)).toHaveLength(2);
  });

  it("writes neither file if an existing file is not part of a suite", async () => {
    mkdirSync(directory);
    writeFileSync(path.join(directory, "small.test.ts"), "// mine\n");
    expect(codes(await write())).toEqual(["RPL009"]);
    expect(readdirSync(directory)).toEqual(["small.test.ts"]);
    expect(readFileSync(path.join(directory, "small.test.ts"), "utf8")).toBe("// mine\n");
  });

  it("leaves no partial output if a file cannot be written", async () => {
    mkdirSync(path.join(directory, "small.test.ts"), { recursive: true });
    expect(codes(await write())).toEqual(["RPL009"]);
    expect(readdirSync(directory)).toEqual(["small.test.ts"]);
    directory = path.join(packageFile("package.json"), "below");
    expect(codes(await write())).toEqual(["RPL009"]);
  });

  it("rejects an incomplete graph", async () => {
    expect(codes(await write({ graph: { ...graph, isUnexplored: () => false } }))).toEqual(["RPL006"]);
  });
});

describe("readSuite", () => {
  it("recognizes files that are not suites", () => {
    const problemsOf = (file: string) => {
      const result = readSuite(file);
      return result.ok ? [] : result.problems.map(({ code, line }) => [code, line]);
    };
    mkdirSync(directory);
    expect(problemsOf(path.join(directory, "none"))).toEqual([["RPL001", undefined]]);
    expect(problemsOf(directory)).toEqual([["RPL001", undefined]]);
    expect(problemsOf(packageFile("package.json"))).toEqual([["RPL001", 1]]);
    const file = path.join(directory, "new.suite.txt");
    writeFileSync(file, "tla-conformance suite 3\n");
    expect(problemsOf(file)).toEqual([["RPL001", 1]]);
    writeFileSync(file, "");
    expect(problemsOf(file)).toEqual([["RPL001", 1]]);
  });
});

describe("runnerText", () => {
  it("imports the driver by a path relative to the suite", () => {
    const inPackage = runnerText("small", path.join(packageFile("impl"), "systems", "suites"), DRIVER);
    expect(inPackage).toContain('from "tla-conformance/suite"');
    expect(inPackage.split("\n").length).toBeLessThan(11);
    const inUserProject = runnerText(
      "small",
      path.join(directory, "tests"),
      path.join(directory, "my driver.ts"),
    );
    // TypeScript rejects import paths that end in .ts unless tsconfig.json allows them.
    expect(inUserProject).toContain('from "../my driver.js"');
    expect(inUserProject).not.toContain(`"${directory}`);
    expect(relativeImport("a", "a/b.ts")).toBe("./b.ts");
  });
});

it("lists every module of the spec that is inside its repository as a source", async () => {
  const texts = {
    "repo/.git": "",
    "repo/spec/Renamed.tla": "---- MODULE Top ----\nEXTENDS Naturals, Usual, Named, Far\n====",
    "repo/spec/Top.cfg": "",
    "repo/spec/lib/Usual.tla": "",
    "repo/shared/Named.tla": "",
    "elsewhere/Far.tla": "",
  };
  const resolve = (file: string): string => path.join(directory, file);
  for (const [file, text] of Object.entries(texts)) {
    mkdirSync(path.dirname(resolve(file)), { recursive: true });
    writeFileSync(resolve(file), text);
  }
  const [specFile, cfgFile] = [resolve("repo/spec/Renamed.tla"), resolve("repo/spec/Top.cfg")];
  const result = await readModules(specFile, [resolve("repo/shared"), resolve("elsewhere")]);
  if (!result.ok) throw new Error("the modules cannot be read");
  const model = { modules: ["Naturals", ...result.value.byName.keys()] } as unknown as LoadedSpec["model"];
  const sources = await suiteSources(
    { specFile, cfgFile, model, modules: result.value },
    resolve("repo/spec"),
  );
  const files = ["../shared/Named.tla", "./Renamed.tla", "./lib/Usual.tla", "./Top.cfg"];
  expect(sources.map(({ file }) => file)).toEqual(files);
});
