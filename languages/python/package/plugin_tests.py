"""Tests of the installed pytest plugin, which scripts/e2e/wheel.java.test.ts runs."""

from __future__ import annotations

import json
import sys
import time

import pytest

pytest_plugins = ["pytester"]

SPEC = r"""---- MODULE {name} ----
VARIABLE members
Init == members = {{}}
Join(n) == n \notin members /\ members' = members \cup {{n}}
Next == \E n \in {{{values}}} : Join(n)
====
"""

TESTS = """
import asyncio, pytest

@pytest.fixture
def trace(tla_trace):
    return tla_trace("Club")

def test_conforms(trace):
    trace.step("Join", {"n": 1}, {"members": {1}})

def test_diverges(trace):
    trace.step("Join", {"n": 1}, {"members": {1, 2}})

def test_inconclusive(trace):
    trace.step("Join", {"n": 1}, {"members": None})
    trace.step("Join", {"n": 1})

def test_no_event(trace):
    pass

def test_no_trace(tla_trace):
    pass

def test_unknown_spec(tla_trace):
    tla_trace("Clbu").step("Join", {"n": 1})

def test_own_failure(trace):
    assert 1 == 2

def test_other_project(tla_trace):
    tla_trace("Guild").step("Join", {"n": 77}, {"members": {77}})

def test_second_trace_diverges(trace, tla_trace):
    trace.step("Join", {"n": 1})
    tla_trace("Club").step("Join", {"n": 77})

@pytest.mark.asyncio
@pytest.mark.parametrize("members", [{1}, {2}], ids=["conforms", "diverges"])
async def test_async(trace, members):
    await asyncio.sleep(0)
    trace.step("Join", {"n": 1}, {"members": members})
"""


@pytest.fixture
def project(pytester: pytest.Pytester) -> pytest.Pytester:
    for name, values in [("Club", str(list(range(1, 21)))[1:-1]), ("Guild", "77")]:
        text = SPEC.format(name=name, values=values)
        (pytester.path / f"{name}.tla").write_text(text)
    (pytester.path / "Model.cfg").write_text("INIT Init\nNEXT Next\n")
    projects = [
        {"name": name.lower(), "spec": f"{name}.tla", "cfg": "Model.cfg"}
        for name in ["Club", "Guild"]
    ]
    pytester.makefile(".config.json", conformance=json.dumps({"projects": projects}))
    return pytester


@pytest.mark.parametrize("options", [[], ["-n", "2"]], ids=["serial", "xdist"])
def test_only_conforming_tests_pass(
    project: pytest.Pytester, options: list[str]
) -> None:
    project.makepyfile(test_club=TESTS)
    result = project.runpytest_subprocess("-rp", *options)
    result.assert_outcomes(passed=3, failed=8)
    assert {line for line in result.outlines if line.startswith("PASSED")} == {
        f"PASSED test_club.py::test_{name}"
        for name in ["conforms", "other_project", "async[conforms]"]
    }
    result.stdout.fnmatch_lines_random(
        [
            "*members: the spec expects {1}, the trace has {1, 2}*",
            "inconclusive *",
            "the test recorded no trace*",
            "*assert 1 == 2",
        ]
    )
    assert not (project.path / "runs").exists()


def test_config_is_found_from_the_test_file(
    project: pytest.Pytester, monkeypatch: pytest.MonkeyPatch
) -> None:
    file = project.makepyfile(test_club=TESTS)
    monkeypatch.chdir(project.path.parent)
    project.runpytest_subprocess(f"{file}::test_conforms").assert_outcomes(passed=1)


@pytest.mark.parametrize(
    ("code", "message"),
    [
        ("runtimes.packaged_node = lambda: None", "*conda-forge nodejs"),
        ("runtimes.packaged_java_directory = lambda: None", "*conda-forge openjdk*"),
        (f"runtimes.packaged_node = lambda: {sys.executable!r}", "*without a verdict"),
    ],
    ids=["node", "java", "crash"],
)
def test_missing_tool_is_a_failure(
    project: pytest.Pytester, monkeypatch: pytest.MonkeyPatch, code: str, message: str
) -> None:
    monkeypatch.setenv("PATH", str(project.path))
    monkeypatch.delenv("JAVA_HOME", raising=False)
    project.makeconftest(f"from tla_conformance import runtimes\n{code}")
    project.makepyfile(test_club=TESTS)
    result = project.runpytest_subprocess("test_club.py::test_conforms")
    result.assert_outcomes(failed=1)
    result.stdout.fnmatch_lines([message])


def test_many_tests_share_one_process(project: pytest.Pytester) -> None:
    # The traces are random, so that no answer comes from the cache.
    project.makepyfile(
        test_many="""
        import random, pytest

        @pytest.mark.parametrize("number", range(100))
        def test_joins(tla_trace, number):
            trace, members = tla_trace("Club"), set()
            for n in random.sample(range(1, 21), 10):
                members.add(n)
                trace.step("Join", {"n": n}, {"members": members})
        """
    )

    def seconds(tests: str, count: int) -> float:
        start = time.perf_counter()
        project.runpytest_subprocess("-q", tests).assert_outcomes(passed=count)
        return time.perf_counter() - start

    seconds("test_many.py::test_joins[0]", 1)  # The first run also parses the spec.
    one, hundred = seconds("test_many.py::test_joins[0]", 1), seconds(".", 100)
    print(f"1 test: {one:.2f} s, 100 tests: {hundred:.2f} s")
    # The goal is 4. The margin is for a busy machine.
    assert hundred < 8 * one
