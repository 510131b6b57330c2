// @module-tag nightly
import {
  cpSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import os from "node:os";
import path from "node:path";
import { pathToFileURL } from "node:url";
import { execa, execaSync } from "execa";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { packageFile, pathDirectories } from "../../harness/common/files.ts";
import { copySources } from "./fixtures/copySources.ts";

// Installs the Python wheel in projects outside this repository, as the README and the manual describe.

const TIMEOUT_MS = 600_000;

/** npm adds this repository's commands, such as `quint`, to the PATH. */
const USER_PATH = pathDirectories(process.env)
  .filter((entry) => !entry.includes("node_modules"))
  .join(":");

const README = readFileSync(packageFile("README.md"), "utf8");
const README_LINES = /^pip install [^`]*/m.exec(README)?.[0] ?? "false";

const DIVERGING_TEST = `
def test_lock(tla_trace):
    trace = tla_trace("Lock")
    trace.step("Acquire", {"c": "c1"}, {"holder": "c1"})
    trace.step("Acquire", {"c": "c2"}, {"holder": "c2"})
`;

describe("the Python wheel", { timeout: TIMEOUT_MS }, () => {
  let root = "";
  let wheel = "";
  let gitUrl = "";
  /** A PATH with what an installation needs, and neither Node nor Java. */
  let barePath = "";

  const shell = (script: string, cwd: string, PATH = USER_PATH) =>
    execa("/bin/sh", ["-ec", script], {
      cwd,
      all: true,
      reject: false,
      env: {
        PATH,
        JAVA_HOME: undefined,
        VITEST: undefined,
        NO_COLOR: "1",
        FORCE_COLOR: undefined,
        WHEEL: wheel,
      },
    });

  const succeed = async (...args: Parameters<typeof shell>): Promise<string> => {
    const { exitCode, all } = await shell(...args);
    if (exitCode !== 0) throw new Error(all);
    return all;
  };

  const createProject = async (name: string): Promise<string> => {
    const project = path.join(root, name);
    for (const file of ["Lock.tla", "Lock.cfg"])
      cpSync(packageFile("docs", "example", file), path.join(project, file));
    writeFileSync(path.join(project, "test_lock.py"), DIVERGING_TEST);
    await succeed("git init -q", project);
    return project;
  };

  const read = (project: string, file: string): string => readFileSync(path.join(project, file), "utf8");

  const VENV = "python3 -m venv .venv; . .venv/bin/activate";
  const DIVERGENCE = "event 2, Acquire(c = c2) is not allowed by the spec";
  const WORKFLOW = ".github/workflows/conformance.yml";

  beforeAll(async () => {
    root = mkdtempSync(path.join(os.tmpdir(), "wheel-"));
    const sources = path.join(root, "sources");
    copySources(sources);
    await succeed(
      "git init -q; git add -A; git -c user.name=a -c user.email=a@example.com commit -qm all",
      sources,
    );
    // After a package name, older versions of pip refuse a URL without a host.
    gitUrl = `git+file://localhost${pathToFileURL(sources).pathname}`;
    symlinkSync(packageFile("node_modules"), path.join(sources, "node_modules"));
    await succeed(`${VENV}; pip install -q uv pipx; pip wheel -q --no-deps ./sources`, root);
    wheel = path.join(root, readdirSync(root).find((name) => name.endsWith(".whl")) ?? "");
    barePath = path.join(root, "bin");
    mkdirSync(barePath);
    const python = execaSync("python3", ["-c", "import sys; print(sys.executable)"]).stdout;
    symlinkSync(python, path.join(barePath, "python3"));
    for (const name of ["git", "sh", "uname"])
      symlinkSync(await succeed(`command -v ${name}`, root), path.join(barePath, name));
  }, TIMEOUT_MS);

  afterAll(() => rmSync(root, { recursive: true, force: true }), TIMEOUT_MS);

  test.each([
    ["a file", () => wheel],
    ["a Git URL", () => gitUrl],
  ])("leads from the README to a failing test, installed from %s", async (name, source) => {
    const project = await createProject(name);
    const { exitCode, all } = await shell(`${VENV}\n${README_LINES.replace("git+URL", source())}`, project);
    expect(all).toContain(DIVERGENCE);
    expect(all).toContain("write this part of the driver");
    expect(all).toContain(`and commit it: the workflow installs the tool from there`);
    expect(exitCode).toBe(1);
    expect(all + read(project, WORKFLOW) + read(project, "conformance/Lock.graph.json")).not.toMatch(
      /np[mx] /,
    );
    expect(read(project, WORKFLOW)).toContain(`pip install ./${path.basename(wheel)}`);
    expect(readdirSync(path.join(project, "conformance"))).not.toContain("tla.py");
    expect(readdirSync(project).filter((file) => /^package|npm|node_modules/.test(file))).toEqual([]);
  });

  test("gives a project its command, its config imports and its advice without npm files", async () => {
    const project = await createProject("imports");
    const config = `import { defineConfig } from "tla-conformance";
      export default defineConfig({ spec: "Lock.tla", cfg: "Lock.cfg" });`;
    writeFileSync(path.join(project, "conformance.config.mjs"), config);
    writeFileSync(path.join(project, "lock.qnt"), "module lock {}");
    await succeed(`${VENV}; pip install -q "$WHEEL" pytest; tla-conformance init --agents`, project);
    expect(read(project, ".mcp.json")).toContain('"command": "./.venv/bin/tla-conformance"');
    expect((await shell(".venv/bin/pytest", project)).all).toContain(DIVERGENCE);
    const quint = await shell(".venv/bin/tla-conformance model --spec lock.qnt", project);
    expect(quint.all).toContain("npm install --global @informalsystems/quint");
    const withoutNode = await shell(".venv/bin/tla-conformance doctor", project, barePath);
    expect(withoutNode).toMatchObject({
      exitCode: 70,
      stderr: expect.stringContaining("conda-forge nodejs") as unknown,
    });
  });

  test("leads from the Python page to a seeded bug, which Hypothesis shrinks to its shortest sequence", async () => {
    const project = path.join(root, "lru");
    mkdirSync(project);
    const page = readFileSync(packageFile("languages", "python", "README.md"), "utf8");
    for (const [, file = "", text = ""] of page.matchAll(/`([\w.]+)`:\n\n```\w+\n([^`]*)/g))
      writeFileSync(path.join(project, file), text);
    const setup = /^pip install [^`]*/m.exec(page)?.[0] ?? "false";
    await succeed(`${VENV}\n${setup.replace("git+URL", wheel)}`, project);
    const pytest = async (file: string): Promise<string> =>
      (await shell(`TMPDIR="${root}" .venv/bin/pytest -rN --tb=short --hypothesis-seed=1 ${file}`, project))
        .all;

    expect(await pytest("test_lru.py")).toContain(/`pytest` fails with `(.*?)`/.exec(page)?.[1]);
    // An eviction needs three writes, and a wrong eviction also needs a read.
    for (const file of ["test_property.py", "test_machine.py"]) {
      const output = await pytest(file);
      expect(output.match(/(?<=')(?:Put|Get)(?=')/g), output).toEqual(["Put", "Put", "Get", "Put"]);
    }
    writeFileSync(
      path.join(project, "test_lru.py"),
      read(project, "test_lru.py").replace(/__getitem__ =.*/, "pass"),
    );
    expect(await pytest(".")).toContain("= 3 passed");
  });

  test("installs with uv", async () => {
    const project = await createProject("uv");
    const script = `uv init -q --bare; uv add -q --dev "$WHEEL" pytest; uv run tla-conformance init; uv run pytest`;
    const { all } = await shell(script, project, `${USER_PATH}:${root}/.venv/bin`);
    expect(all).toContain("  uv run tla-conformance    #");
    expect(all).toContain(DIVERGENCE);
    expect(read(project, WORKFLOW)).toMatch(/pytest \S+\n +- run: uv run tla-conformance\n/);
    expect(read(project, WORKFLOW)).not.toContain(".whl");
  });

  test("installs with pipx", async () => {
    const project = await createProject("pipx");
    const script = `export PIPX_HOME="$PWD.home" PIPX_BIN_DIR="$PWD.bin" PIPX_MAN_DIR="$PWD.man" PATH="$PWD.bin:$PATH"
      ../.venv/bin/pipx install "$WHEEL"; tla-conformance init --agents; tla-conformance init --language go`;
    writeFileSync(path.join(project, "go.mod"), "module lock\n\ngo 1.21\n");
    expect(await succeed(script, project)).toContain("  tla-conformance    #");
    expect(read(project, ".mcp.json")).toContain('"command": "tla-conformance"');
    expect(read(project, WORKFLOW)).toContain("pipx install ./tla_conformance-");
  });

  describe("with the extra, and neither Node nor Java in the PATH", () => {
    let project = "";
    const pytest = (args: string) => shell(`.venv/bin/pytest ${args}`, project, barePath);

    beforeAll(async () => {
      project = await createProject("extra");
      const packages = `"tla-conformance[runtimes] @ ${gitUrl}" pytest-xdist pytest-asyncio pytest-rerunfailures time-machine hypothesis aiorwlock==1.5.1`;
      await succeed(`${VENV}; pip install -q ${packages}`, project, barePath);
    }, TIMEOUT_MS);

    test("leads from the README to a failing test", async () => {
      const script = `. .venv/bin/activate\n${README_LINES.replace(/^pip .*/m, "")}`;
      expect((await shell(script, project, barePath)).all).toContain(DIVERGENCE);
    });

    const PLUGIN_TESTS = ["plugin_tests.py", "ending_tests.py"];

    test.each(PLUGIN_TESTS)("passes the tests of the pytest plugin in %s", async (name) => {
      for (const file of PLUGIN_TESTS)
        cpSync(packageFile("languages", "python", "package", file), path.join(project, file));
      const { exitCode, all } = await pytest(name);
      expect(exitCode, all).toBe(0);
    });

    test("finds the blocked reader in aiorwlock, which also shows without the tool", async () => {
      cpSync(packageFile("docs", "example", "aiorwlock"), path.join(project, "aiorwlock-example"), {
        recursive: true,
      });
      const { all } = await pytest("aiorwlock-example");
      expect(all).toContain("1 failed, 2 passed");
      expect(all).toContain("event 4, Cancel(t = w1) is not allowed by the spec");
      expect(all).toContain("holding: the spec expects {r1, r2}, the trace has {r1}");
      expect(await succeed(".venv/bin/python aiorwlock-example/reproduce.py", project)).toBe(
        "a later reader enters\nthe first reader leaves\nthe queued reader enters",
      );
    });
  });
});
