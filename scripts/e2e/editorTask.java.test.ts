import { cpSync, existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import path from "node:path";
import { describe, expect, test, vi } from "vitest";
import type { EditorTask } from "../../harness/cli/init/editorTask.ts";
import { locate, matchProblems } from "../../harness/cli/init/fixtures/matchProblems.ts";
import { packageFile } from "../../harness/common/files.ts";
import { directoryForTest } from "../../traces/fixtures/temporaryDirectory.ts";
import { callCommand } from "../../harness/cli/fixtures/callCommand.ts";

// Applies the problem matchers from `init --vscode` to the real output of commands. VS Code itself is not run.

const TASKS = ".vscode/tasks.json";

/** Creates a project whose paths contain spaces. `files` maps its files to those in docs/example. */
const createProject = (files: Readonly<Record<string, string>>, config: object) => {
  const directory = path.join(directoryForTest(), "my project");
  const inProject = (file: string): string => path.resolve(directory, file);
  for (const [file, source] of Object.entries(files))
    cpSync(packageFile("docs", "example", source), inProject(file), { recursive: true });
  writeFileSync(inProject("conformance.config.json"), JSON.stringify(config));
  const read = (file: string): string => readFileSync(inProject(file), "utf8");
  const run = async (...args: readonly string[]): Promise<string> => {
    vi.stubEnv("GITHUB_ACTIONS", "");
    const { stdout, stderr } = await callCommand(args, directory).finally(() => vi.unstubAllEnvs());
    return stderr + stdout;
  };
  /** Runs a command, and returns the problems that the editor would show, after checking that their lines exist. */
  const problemsOf = async (...args: readonly string[]): Promise<readonly string[]> => {
    if (!existsSync(inProject(TASKS))) await run("init", "--vscode");
    const [task] = (JSON.parse(read(TASKS)) as { tasks: [EditorTask] }).tasks;
    return matchProblems(task, await run(...args)).map((problem) => {
      expect(read(problem.file).split("\n")[problem.line - 1]).toMatch(/\S/);
      expect(problem.message).not.toBe("");
      return locate({ ...problem, file: path.relative(directory, inProject(problem.file)) });
    });
  };
  const edit = (file: string, text: string, replacement: string): void =>
    writeFileSync(inProject(file), read(file).replace(text, replacement));
  return { inProject, read, run, problemsOf, edit };
};

const createLockProject = (trace: string, config: object = {}) =>
  createProject(
    { "my spec/Lock.tla": "Lock.tla", "my spec/Lock.cfg": "Lock.cfg", "my logs/a b.ndjson": trace },
    { spec: "my spec/Lock.tla", cfg: "my spec/Lock.cfg", traces: ["my logs"], ...config },
  );

const createBankProject = (config: object = {}) =>
  createProject(
    { "my spec": "quint", "my logs/a b.ndjson": "quint/overdraft.ndjson" },
    { spec: "my spec/bank.qnt", traces: ["my logs"], ...config },
  );

test("leaves an existing tasks.json unchanged, and prints the task instead", async () => {
  const { inProject, read, run } = createLockProject("good.ndjson");
  const text = '{\n  // Our tasks\n  "version": "2.0.0",\n  "tasks": [{ "label": "build" },],\n}\n';
  mkdirSync(inProject(".vscode"));
  writeFileSync(inProject(TASKS), text);
  const output = await run("init", "--vscode");
  expect(read(TASKS)).toBe(text);
  expect(output).toContain(`kept   ${TASKS}`);
  expect(JSON.parse(output.slice(output.indexOf("{")))).toMatchObject({ command: "npx tla-conformance run" });
});

describe("the problem matchers", () => {
  test("locate a divergence in the trace, and its false condition in the spec", async () => {
    const { problemsOf, edit } = createLockProject("broken.ndjson");
    edit("my logs/a b.ndjson", '"Release","args":{"c":"c1"}', '"Release","args":{"c":"c2"}');
    expect(await problemsOf("check", "my logs")).toEqual([
      "error my logs/a b.ndjson:5",
      "error my spec/Lock.tla:32:8",
    ]);
  });

  describe("for other output", { tags: "nightly" }, () => {
    test("are the same if one command sets up the project and the task", async () => {
      const { inProject, read, run } = createLockProject("good.ndjson");
      await run("init", "--vscode");
      const task = read(TASKS);
      for (const file of [TASKS, "conformance.config.json"]) rmSync(inProject(file));
      expect(await run("init", "--vscode", "--spec", "my spec/Lock.tla")).toMatch(
        /wrote +conformance\.config/,
      );
      expect(read(TASKS)).toBe(task);
    });

    test("find nothing in a run that passes, and the divergence in one that fails", async () => {
      const { problemsOf, inProject } = createLockProject("good.ndjson");
      expect(await problemsOf("run", "--verbose")).toEqual([]);
      cpSync(packageFile("docs", "example", "broken.ndjson"), inProject("my logs/c d.ndjson"));
      expect(await problemsOf("run")).toEqual(["error my logs/c d.ndjson:5"]);
    });

    test("locate the conflicting operations of a history, but not the related ones", async () => {
      const { problemsOf } = createProject(
        { "my store": "kv" },
        { spec: "my store/Store.tla", cfg: "my store/Store.cfg" },
      );
      expect(await problemsOf("check", "my store/stale.ndjson")).toEqual([
        "error my store/stale.ndjson:4",
        "error my store/Store.tla:9:15",
        "error my store/stale.ndjson:5",
      ]);
    });

    test("locate an error in a trace, which has no column", async () => {
      const { problemsOf, edit } = createLockProject("good.ndjson");
      edit("my logs/a b.ndjson", '"Acquire"', '"Aquire"');
      expect(await problemsOf("check", "my logs")).toEqual(["error TRC040 my logs/a b.ndjson:2"]);
    });

    test("locate a warning, which `run` indents", async () => {
      const { problemsOf, inProject } = createLockProject("good.ndjson");
      // These operations conform only if their equal times allow them to be swapped.
      const events = ["Release", "Acquire"].map((action, index) =>
        JSON.stringify({ seq: index + 1, action, args: { c: "c1" }, node: "a", began: 1, ended: 1 }),
      );
      writeFileSync(inProject("my logs/a b.ndjson"), `${events.join("\n")}\n`);
      for (const command of [["check", "my logs"], ["run"]])
        expect(await problemsOf(...command)).toEqual(["warning VAC017 my logs/a b.ndjson:2"]);
    });

    test("locate the action at which a test of the implementation fails", async () => {
      const { problemsOf } = createProject(
        { "my desk": "desk" },
        { spec: "my desk/Desk.tla", cfg: "my desk/Desk.cfg", driver: "my desk/buggy.mjs" },
      );
      const serve = "error my desk/Desk.tla:22:1";
      for (const command of [
        ["replay"],
        ["run"],
        ["replay", "--path", "Join(c = Ann) > Join(c = Bob) > Serve"],
      ])
        expect(new Set(await problemsOf(...command))).toEqual(new Set([serve]));
    });

    test("locate the action and the initializer of a Quint spec at which a test fails", async () => {
      const { problemsOf, edit } = createBankProject({ driver: "my spec/driver.mjs" });
      edit("my spec/driver.mjs", "isFrozen = true", "isFrozen = false");
      expect(new Set(await problemsOf("replay"))).toEqual(new Set(["error my spec/bank.qnt:18:10"]));
      edit("my spec/driver.mjs", "isFrozen = false", "isFrozen = true");
      expect(new Set(await problemsOf("replay"))).toEqual(new Set(["error my spec/bank.qnt:9:10"]));
    });

    test("locate errors in a TLA+ spec", async () => {
      const { problemsOf, edit } = createLockProject("good.ndjson");
      edit("my spec/Lock.tla", "holder' = c", "holder' = unknown");
      expect(await problemsOf("model")).toEqual(["error SPC034 my spec/Lock.tla:22:18"]);
      edit("my spec/Lock.tla", "unknown", "Head(waiting)");
      expect(await problemsOf("model")).toEqual(["error my spec/Lock.tla:22:18"]);
      expect(await problemsOf("check", "my logs")).toEqual([
        "error my logs/a b.ndjson:2",
        "error my spec/Lock.tla:22:18",
      ]);
    });

    test("locate a divergence from a Quint spec, and errors in it", async () => {
      const { problemsOf, edit } = createBankProject();
      for (const command of [["check", "my logs"], ["run"]])
        expect(await problemsOf(...command)).toEqual([
          "error my logs/a b.ndjson:3",
          "error my spec/bank.qnt:13:5",
        ]);
      edit("my spec/bank.qnt", "get(src) >=", "get(src + 5) >=");
      expect(await problemsOf("model")).toEqual(["error my spec/bank.qnt:13:5"]);
      edit("my spec/bank.qnt", "src + 5", "unknown");
      expect(await problemsOf("model")).toEqual(["error SPC093 my spec/bank.qnt:13:17"]);
    });
  });
});
