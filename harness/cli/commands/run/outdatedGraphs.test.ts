import { execFileSync } from "node:child_process";
import { appendFileSync, copyFileSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import os from "node:os";
import path from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { packageFile } from "../../../common/files.ts";
import { makeProject } from "../../config/fixtures/project.ts";
import { findOutdatedGraphs } from "./outdatedGraphs.ts";

const createProject = () => {
  const root = mkdtempSync(path.join(os.tmpdir(), "outdated-graphs-"));
  onTestFinished(() => rmSync(root, { recursive: true, force: true }));
  const file = (name: string): string => path.join(root, name);
  for (const name of ["Tanks.tla", "Tanks.cfg", "Tanks.graph.json"])
    copyFileSync(packageFile("languages", name), file(name));
  return { file, find: (spec = "Tanks.tla") => findOutdatedGraphs([makeProject({ specFile: file(spec) })]) };
};

test.each(["Tanks.tla", "Tanks.cfg"])("reports a change of %s, but not of its line endings", async (name) => {
  const { file, find } = createProject();
  appendFileSync(file(name), "\r");
  expect(await find()).toEqual([]);
  appendFileSync(file(name), "\n");
  const problems = await find();
  expect(problems).toMatchObject([
    { code: "CFG076", message: `the graph file is out of date: ${name} changed` },
  ]);
  expect(problems[0]?.repair).toContain("--out Tanks.graph.json");
  expect(await find("Other.tla")).toEqual([]);
});

test("finds a reformatted file of any name, unless Git ignores it", async () => {
  const { file, find } = createProject();
  writeFileSync(
    file("x.json"),
    JSON.stringify(JSON.parse(readFileSync(file("Tanks.graph.json"), "utf8")), null, 2),
  );
  writeFileSync(file("truncated.json"), '{"format":"tla-graph",');
  appendFileSync(file("Tanks.cfg"), "\n");
  expect(await find()).toHaveLength(2);
  execFileSync("git", ["init", "--quiet", file(".")]);
  writeFileSync(file(".gitignore"), "x.json");
  expect(await find()).toHaveLength(1);
});

test("reports a missing source", async () => {
  const { file, find } = createProject();
  rmSync(file("Tanks.cfg"));
  expect(await find()).toMatchObject([{ code: "CFG076" }]);
});
