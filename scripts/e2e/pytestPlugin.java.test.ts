import { cpSync, writeFileSync } from "node:fs";
import path from "node:path";
import { execa } from "execa";
import { expect, test } from "vitest";
import { packageFile } from "../../harness/common/files.ts";
import { directoryForTest } from "../../traces/fixtures/temporaryDirectory.ts";

// Runs the pytest plugin from its sources. wheel.java.test.ts tests the installed plugin in depth.

const TESTS = `
import pytest
from tla_conformance.testing import TraceValidator

def test_conforms(tla_trace, monkeypatch):
    monkeypatch.setenv("PATH", "")
    tla_trace("Lock").step("Acquire", {"c": "c1"}, {"holder": "c1"})

@pytest.fixture
def trace(tla_trace):
    yield (trace := tla_trace("Lock"))
    trace.step("Acquire", {"c": "c2"}, {"holder": "c2"})

def test_teardown(trace):
    trace.step("Acquire", {"c": "c1"}, {"holder": "c1"})

@pytest.fixture
def late(tla_trace):
    (trace := tla_trace("Lock")).step("Init")
    yield
    trace.step("Acquire", {"c": "c1"})

def test_steps_in_teardown(late):
    pass

def test_only_start(tla_trace):
    tla_trace("Lock").step("Init")

def test_empty_example():
    with TraceValidator():
        pass
`;

test("the pytest plugin validates the traces of tests", async ({ skip }) => {
  if ((await execa("python3", ["-c", "import pytest"], { reject: false })).failed) skip("pytest is missing");
  const cwd = directoryForTest();
  const site = path.join(cwd, "site");
  cpSync(packageFile("languages", "python", "package"), site, { recursive: true });
  cpSync(packageFile("languages", "python", "tla.py"), path.join(site, "tla_conformance", "tla.py"));
  const [spec, cfg] = ["Lock.tla", "Lock.cfg"].map((file) => packageFile("docs", "example", file));
  writeFileSync(path.join(cwd, "conformance.config.json"), JSON.stringify({ spec, cfg }));
  writeFileSync(path.join(cwd, "test_lock.py"), TESTS);
  const env = {
    PYTHONPATH: site,
    PYTEST_DISABLE_PLUGIN_AUTOLOAD: "1",
    TLA_CONFORMANCE: packageFile("dist", "cli.js"),
    TMPDIR: cwd,
  };
  const args = ["-m", "pytest", "--color=no", "-p", "tla_conformance.pytest_plugin"];
  const { stdout } = await execa("python3", args, { cwd, env, reject: false });
  expect(stdout).toContain("2 failed, 3 passed, 1 error");
  expect(stdout).toContain("recorded no step of Lock");
  expect(stdout).toContain("Acquire(c = c2) is not allowed by the spec");
  expect(stdout).toContain("every example was empty");
});
