import { spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import os from "node:os";
import path from "node:path";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { packageFile } from "../../common/files.ts";
import { renderWorkflow } from "./projectFiles.ts";

describe("the generated GitHub workflow", () => {
  let root = "";
  beforeEach(() => {
    root = mkdtempSync(path.join(os.tmpdir(), "workflow-"));
  });
  afterEach(() => {
    rmSync(root, { recursive: true, force: true });
  });

  it.each([
    { files: [], manager: "", steps: ["npm install", "npx --no --"] },
    { files: ["package-lock.json"], manager: "", steps: ["npm ci", "npx --no --"] },
    {
      files: ["pnpm-lock.yaml"],
      manager: "pnpm@10.1.0",
      steps: ["corepack enable && pnpm install", "pnpm exec"],
    },
    { files: ["yarn.lock"], manager: "", steps: ["corepack enable && yarn install", "yarn"] },
    { files: ["bun.lock"], manager: "", steps: ["npx --yes bun install", "npx --no --"] },
    {
      files: ["package-lock.json", "yarn.lock"],
      manager: "yarn@4.1.0",
      steps: ["corepack enable && yarn install", "yarn"],
    },
  ])("installs the dependencies of a project with $files $manager", ({ files, manager, steps }) => {
    const [install = "", run = ""] = steps;
    for (const file of files) writeFileSync(path.join(root, file), "");
    writeFileSync(path.join(root, "package.json"), JSON.stringify({ packageManager: manager }));
    const text = renderWorkflow(root);
    expect(text).toContain(`- run: ${install}\n      - run: ${run} tla-conformance\n`);
  });

  it.each([
    { lock: "pnpm-lock.yaml", install: "corepack enable && pnpm install" },
    { lock: "package-lock.json", install: "npm install" },
  ])("installs a package in a subdirectory of a repository with $lock", ({ lock, install }) => {
    writeFileSync(path.join(root, lock), "");
    const text = renderWorkflow(path.join(root, "packages", "door"), { pathInRepository: "packages/door/" });
    expect(text).toContain(`- run: ${install}\n`);
  });

  const program = { driverFile: "", command: [], testCommand: "make test" };

  it.each([
    { home: ".", config: "services/door/", reports: "runs" },
    { home: "services", config: "door/", reports: "services/runs" },
  ])(
    "installs the tool in the directory whose package.json depends on it: $home",
    ({ home, config, reports }) => {
      const directory = path.join(root, "services", "door");
      mkdirSync(directory, { recursive: true });
      writeFileSync(path.join(directory, "package.json"), "{}");
      writeFileSync(
        path.join(root, home, "package.json"),
        '{ "devDependencies": { "tla-conformance": "1" } }',
      );
      writeFileSync(path.join(root, home, "package-lock.json"), "");
      const text = renderWorkflow(directory, { program, pathInRepository: "services/door/" });
      expect(text).toContain(`
      - run: make test
      - run: npm ci
        working-directory: "${home}"
      - run: npx --no -- tla-conformance --config ${config}conformance.config.json
        working-directory: "${home}"
`);
      expect(text).toContain(`path: "${reports}/*/report.html"`);
      // A JavaScript driver also needs the dependencies of the implementation.
      expect(renderWorkflow(directory, { pathInRepository: "services/door/" })).toContain(
        "npm install\n      - run: npm ci\n",
      );
    },
  );

  it("has separate caches for each project and each job of a matrix, and the project's JDK", () => {
    const text = renderWorkflow(root, {
      program: { ...program, javaVersion: 26 },
      pathInRepository: "door/",
    });
    expect(text.match(/keys?: .*door_.*runner\.os.*job-index/g)).toHaveLength(6);
    expect(text).toContain("java-version: 26");
  });

  it("also installs the tool's Java if the build needs an older one", () => {
    const text = renderWorkflow(root, { program: { ...program, javaVersion: 17 } });
    expect(text).toContain(String.raw`java-version: "25\n17"`);
  });

  it("never lets npx download the tool by name", () => {
    expect(renderWorkflow(root, { program }).match(/npx.*/g)).toEqual(["npx --no -- tla-conformance"]);
  });
});

it.each([
  ["a new project", renderWorkflow(packageFile(".github"))],
  ["this repository", readFileSync(packageFile(".github", "workflows", "ci.yml"), "utf8")],
])(
  "the workflow of %s uses new cache keys in each run, and pull requests restore the baseline of their base",
  (_, text) => {
    const steps = text.split(/^ {6}- /m).filter((step) => step.includes("actions/cache/"));
    const keys = steps.map((step) => /^ +key: (.*)$/m.exec(step)?.[1] ?? "");
    expect(keys.filter((key) => /run_id.*run_attempt/.test(key))).toHaveLength(2);
    // GitHub searches a pull request's own caches first, so a baseline saved there would hide that of the
    // base branch.
    const [restoreStep, saveStep] = steps.filter((step) => step.includes("/bases\n"));
    expect(restoreStep).toMatch(/restore@[^]* key: tla-base-.*pull_request\.base\.sha \|\| github\.sha/);
    expect(saveStep).toMatch(/^(?:uses: \S+save@\S+\s+)?if: .*github\.event_name != 'pull_request'/);
  },
);

it("all workflows use the same versions of the actions", () => {
  const directory = packageFile(".github", "workflows");
  const workflows = readdirSync(directory).map((name) => readFileSync(path.join(directory, name), "utf8"));
  const otherFiles = ["docs/ci.md", "docs/reference/ci.md", "action.yml"].map((name) => packageFile(name));
  const texts = [
    ...workflows,
    ...otherFiles.map((file) => readFileSync(file, "utf8")),
    renderWorkflow(directory),
  ];
  const usedActions = texts.flatMap((text) => [...text.matchAll(/uses: (actions\/[\w-]+)\S*@(\S+)/g)]);
  const versions = new Map(usedActions.map(([, action = "", version = ""]) => [action, version]));
  expect(versions.size).toBe(7);
  expect(usedActions.filter(([, action = "", version]) => versions.get(action) !== version)).toEqual([]);
});

it("the GitHub action passes its command input as arguments, and no arguments if the input is empty", () => {
  const directory = mkdtempSync(path.join(os.tmpdir(), "action-"));
  mkdirSync(path.join(directory, "dist"));
  writeFileSync(path.join(directory, "dist", "cli.js"), "console.log(JSON.stringify(process.argv.slice(2)))");
  const [, script = ""] =
    /run: \|\n((?: {8}.*\n)+)/.exec(readFileSync(packageFile("action.yml"), "utf8")) ?? [];
  const argumentsOf = (command: string): string => {
    const env = { ...process.env, GITHUB_ACTION_PATH: directory, COMMAND: command };
    return spawnSync("bash", ["-e", "-c", script], { env, encoding: "utf8" }).stdout.trim();
  };
  expect(argumentsOf("check logs/*.log --merge")).toBe('["check","logs/*.log","--merge"]');
  expect(argumentsOf("")).toBe("[]");
  rmSync(directory, { recursive: true });
});
