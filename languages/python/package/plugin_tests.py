"""Tests of the installed pytest plugin, which scripts/e2e/wheel.java.test.ts runs."""

from __future__ import annotations

import json
import re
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
def project(
    pytester: pytest.Pytester, monkeypatch: pytest.MonkeyPatch
) -> pytest.Pytester:
    monkeypatch.setenv("TMPDIR", str(pytester.mkdir(".tmp")))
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
            "*inconclusive*",
            "*recorded no trace*",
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
        ("runtimes.packaged_java_directory = lambda: None", "*doctor --install-java"),
        (f"runtimes.packaged_node = lambda: {sys.executable!r}", "*without a verdict"),
    ],
    ids=["node", "java", "crash"],
)
def test_missing_tool_is_a_failure(
    project: pytest.Pytester, monkeypatch: pytest.MonkeyPatch, code: str, message: str
) -> None:
    monkeypatch.setenv("PATH", str(project.path))
    monkeypatch.delenv("JAVA_HOME", raising=False)
    monkeypatch.delenv("TLA_CONFORMANCE", raising=False)
    project.makeconftest(f"from tla_conformance import runtimes\n{code}")
    project.makepyfile(test_club=TESTS)
    result = project.runpytest_subprocess("test_club.py::test_conforms")
    result.assert_outcomes(failed=1)
    result.stdout.fnmatch_lines([message])


def outcomes(result: pytest.RunResult) -> dict[str, str]:
    """Return the worst outcome of each test, from the summary of `-rpfE`."""
    lines = re.findall(
        r"^(PASSED|FAILED|ERROR) \S+::test_(\S+)", str(result.stdout), re.MULTILINE
    )
    return {name: outcome for outcome, name in lines}


TEARDOWN_TESTS = """
import pytest

def join_at_the_end():
    steps = []
    yield steps
    for trace, n in steps:
        trace.step("Join", {"n": n})

last = pytest.fixture(name="last")(join_at_the_end)

@pytest.fixture(scope="module")
def shared():
    yield from join_at_the_end()

@pytest.mark.parametrize("n", [1, 2])
def test_earlier_fixture(last, tla_trace, n):
    last.append((trace := tla_trace("Club"), n))
    trace.step("Join", {"n": 1})

@pytest.mark.parametrize("n", [1, 77])
def test_only_teardown(tla_trace, last, n):
    last.append((tla_trace("Club"), n))

def test_empty(tla_trace, last):
    tla_trace("Club")

def test_closed(tla_trace, last):
    with tla_trace("Club") as trace:
        last.append((trace, 1))
        trace.step("Join", {"n": 1})

@pytest.mark.parametrize("position", ["first", "last"])
def test_module(tla_trace, shared, position):
    shared.append((trace := tla_trace("Club"), 1))
    trace.step("Join", {"n": 1})
"""


def test_steps_in_teardown(project: pytest.Pytester) -> None:
    project.makepyfile(test_club=TEARDOWN_TESTS)
    result = project.runpytest_subprocess("-rpfE")
    assert outcomes(result) == {
        "earlier_fixture[1]": "ERROR",
        "earlier_fixture[2]": "PASSED",
        "only_teardown[1]": "PASSED",
        "only_teardown[77]": "ERROR",
        "empty": "ERROR",
        "closed": "PASSED",
        "module[first]": "PASSED",
        "module[last]": "ERROR",
    }
    late = re.findall(r"test_(\w+\S*): a step was recorded after", str(result.stdout))
    assert late == ["club.py::test_module[first]"]


def configure(project: pytest.Pytester, **keys: object) -> None:
    config = {"spec": "Club.tla", "cfg": "Model.cfg", **keys}
    project.makefile(".config.json", conformance=json.dumps(config))


def test_late_step_in_a_worker_fails_the_run(project: pytest.Pytester) -> None:
    project.makepyfile(test_club=TEARDOWN_TESTS + "def test_end(): pass")
    result = project.runpytest_subprocess("-n", "1", "-k", "test_module or test_end")
    result.assert_outcomes(passed=3)
    result.stdout.fnmatch_lines(["error: *TRC078*"] * 2)
    assert result.ret == pytest.ExitCode.TESTS_FAILED


def test_hidden_failures(project: pytest.Pytester) -> None:
    about = ["test_club.py::test_bug[known]"]
    acknowledge = [{"code": "TRC077", "about": about, "reason": "a known bug"}]
    configure(project, acknowledge=acknowledge)
    project.makepyfile(
        test_club="""
        import pytest

        @pytest.mark.xfail
        @pytest.mark.parametrize("kind", ["known", "new"])
        def test_bug(tla_trace, kind):
            tla_trace("Club").step("Join", {"n": 77})

        @pytest.mark.flaky(reruns=3)
        @pytest.mark.parametrize("ns", [[1, 2], [1, 1, 1, 77]], ids=["right", "wrong"])
        def test_retry(tla_trace, ns):
            tla_trace("Club").step("Join", {"n": (n := ns.pop())})
            assert n == 1

        def test_skipped_and_not_checkable(tla_trace):
            tla_trace("Club", project="missing").step("Join", {"n": 1})
            pytest.skip()
        """
    )
    result = project.runpytest_subprocess("-rpfE")
    assert outcomes(result) == {
        "bug[new]": "FAILED",
        "retry[right]": "PASSED",
        "retry[wrong]": "FAILED",
    }
    result.stdout.no_fnmatch_line("*test_bug[[]known] expects or catches*")
    result.stdout.fnmatch_lines(["warning: *not_checkable were not validated*"])


def test_fake_clock_of_an_earlier_test(project: pytest.Pytester) -> None:
    configure(project, skew=50)
    project.makepyfile(
        test_club="""
        import pytest, time_machine

        @pytest.mark.parametrize("start", [4e9, 1e9])
        def test_wrong_order(tla_trace, start):
            with time_machine.travel(start, tick=False) as clock:
                tla_trace("Club", node="2").step("Join", {"n": 2}, {"members": {1, 2}})
                clock.shift(60)
                tla_trace("Club", node="1").step("Join", {"n": 1}, {"members": {1}})
        """
    )
    result = project.runpytest_subprocess()
    result.assert_outcomes(failed=2)
    result.stdout.fnmatch_lines(["the trace diverges*"] * 2)


PATCHED_TESTS = """
import contextlib, os, pytest
from unittest import mock
from tla_conformance.testing import TraceValidator

NAMES = "subprocess.run subprocess.Popen shutil.which builtins.open time.time_ns"

@pytest.fixture(autouse=True)
def patched(monkeypatch, tmp_path):
    monkeypatch.chdir(tmp_path)
    with contextlib.ExitStack() as stack:
        stack.enter_context(mock.patch.dict(os.environ, {"PATH": ""}, clear=True))
        for name in NAMES.split():
            stack.enter_context(mock.patch(name, return_value=0))
        yield

def test_fixture(tla_trace):
    first, second = [tla_trace("Club", node=node) for node in "ab"]
    second.step("Join", {"n": 2}, {"members": {2}})
    first.step("Join", {"n": 1}, {"members": {1, 2}})

def test_block():
    with TraceValidator() as tla_trace:
        test_fixture(tla_trace)
"""


@pytest.mark.parametrize("test", ["test_fixture", "test_block"])
def test_first_test_is_patched(project: pytest.Pytester, test: str) -> None:
    project.makepyfile(test_club=PATCHED_TESTS)
    project.runpytest_subprocess(f"test_club.py::{test}").assert_outcomes(passed=1)


def test_workers_show_a_warning_once(project: pytest.Pytester) -> None:
    project.makepyfile(
        test_club="""
        import pytest

        @pytest.mark.parametrize("number", range(4))
        def test_vacuous(tla_trace, number):
            tla_trace("Club").step("Join")
        """
    )
    result = project.runpytest_subprocess("-n", "2")
    result.assert_outcomes(passed=4)
    warnings = [line for line in result.outlines if line.startswith("warning VAC006")]
    assert len(warnings) == 1


def test_next_test_replaces_a_dead_host(project: pytest.Pytester) -> None:
    project.makepyfile(
        test_club="""
        import pytest
        from tla_conformance.session import session

        @pytest.mark.parametrize("kills", [True, False])
        def test_host(tla_trace, kills):
            tla_trace("Club").step("Join", {"n": 1})
            if kills:
                session.checker.start().kill()
        """
    )
    result = project.runpytest_subprocess("-rpfE")
    # If Node is started by a launcher, the host may outlive it and still answer the
    # first test.
    assert outcomes(result)["host[False]"] == "PASSED"


EXAMPLE_TESTS = """
import resource, unittest
from hypothesis import assume, given, settings, strategies as st
from tla_conformance.testing import TraceValidator

def for_each_count(test):
    return settings(deadline=None, derandomize=True)(given(st.integers(0, 3))(test))

class Tests(unittest.TestCase):
    @for_each_count
    def test_some_empty(self, count):
        with TraceValidator() as tla_trace:
            for n in range(count):
                tla_trace("Club", node=f"n{n}").step("Join", {"n": n + 1})
            assume(count != 1)

    @for_each_count
    def test_all_empty(self, count):
        with TraceValidator() as tla_trace:
            tla_trace("Club")

    def test_nodes(self):
        with TraceValidator() as tla_trace:
            tla_trace("Club", node="a").step("Join", {"n": 1}, {"members": {1}})
            tla_trace("Club", node="b").step("Join", {"n": 2}, {"members": {1, 2}})

    def test_caught_exception(self):
        with self.assertRaises(KeyError), TraceValidator() as tla_trace:
            tla_trace("Club").step("Join", {"n": 77})
            raise KeyError

    def test_unvalidated(self):
        TraceValidator()("Club").step("Join", {"n": 1})

    def test_late(self):
        with TraceValidator() as tla_trace:
            (trace := tla_trace("Club")).step("Join", {"n": 1})
        trace.step("Join", {"n": 2})

    def test_very_many(self):
        resource.setrlimit(resource.RLIMIT_NOFILE, (100, 100))
        traces = []  # The garbage collector must not close the files.
        for _ in range(2000):
            with TraceValidator() as tla_trace:
                traces.append(tla_trace("Club"))
                traces[-1].step("Join", {"n": 1})
"""


@pytest.mark.parametrize("runner", ["pytest", "unittest"])
def test_examples(project: pytest.Pytester, runner: str) -> None:
    project.makepyfile(test_club=EXAMPLE_TESTS)
    result = project.run(sys.executable, "-m", runner)
    output = f"{result.stdout}\n{result.stderr}"
    failed = re.findall(r"^(?:FAIL|ERROR)(?:: |.*::)test_(\w+)", output, re.MULTILINE)
    assert sorted(failed) == ["all_empty", "caught_exception", "late", "unvalidated"]
    for reason in ["every example was empty", "never validated", "recorded after"]:
        assert reason in output
    # Only the divergence keeps its trace.
    assert len(list(project.path.glob(".tmp/tla-traces-*/*"))) == 1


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
