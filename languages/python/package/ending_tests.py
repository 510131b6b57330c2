"""Tests of how a test may end, which scripts/e2e/wheel.java.test.ts runs."""

from __future__ import annotations

import re
import shutil
import sys
from textwrap import dedent

import pytest
from plugin_tests import configure, outcomes, project

__all__ = ["project"]
pytest_plugins = ["pytester"]

each_runner = pytest.mark.parametrize("runner", ["pytest", "unittest"])

PRELUDE = """
import asyncio, atexit, contextlib, multiprocessing, os, threading, time, unittest
import pytest
from tla_conformance.testing import TraceValidator

FORK = multiprocessing.get_context("fork")
WRONG = 77

def join(trace, n):
    trace.step("Join", {"n": n})
    return trace

def block(n):
    with TraceValidator() as tla_trace:
        return join(tla_trace("Club"), n)
"""


def run(project: pytest.Pytester, command: str, code: str) -> pytest.RunResult:
    """Run the code as a test file. The result's stdout includes its stderr."""
    project.makepyfile(test_club=PRELUDE + dedent(code))
    arguments = command.replace("pytest", "pytest -rpfE").split()
    result = project.run(sys.executable, "-m", *arguments, timeout=300)
    return pytest.RunResult(result.ret, result.outlines + result.errlines, [], 0)


def failed(result: pytest.RunResult) -> set[str]:
    pattern = r"^(?:FAIL|ERROR)(?:: |\w* \S*::)test_(\S+)"
    return set(re.findall(pattern, str(result.stdout), re.MULTILINE))


RETRIES = """
from hypothesis import given, settings, strategies as st

pytestmark = pytest.mark.flaky(reruns=2)

@pytest.fixture
def n(request):
    return WRONG if request.node.execution_count == 1 else 1

def test_hypothesis(n):
    ns = iter([n])
    @settings(deadline=None)
    @given(st.none())
    def example(_):
        block(next(ns, 1))
    example()

def test_group(n):
    async def work():
        block(n)
    async def main():
        if not hasattr(asyncio, "TaskGroup"):
            return await work()
        async with asyncio.TaskGroup() as group:
            group.create_task(work())
    asyncio.run(main())

def test_subtest(n, subtests):
    with subtests.test():
        block(n)
    assert n == 1

def test_replaced(n):
    try:
        block(n)
    finally:
        if n == WRONG:
            raise OSError from None

def test_next_to_seeded_bug(n):
    test_seeded_bug(1)
    block(n)

def test_seeded_bug(n):
    with pytest.raises(AssertionError):
        block(WRONG)
    assert n == 1

def test_swallowed(n):
    with contextlib.suppress(AssertionError):
        block(n)
    assert n == 1
"""


def test_retry_keeps_a_wrapped_failure(project: pytest.Pytester) -> None:
    about = ["test_club.py::test_seeded_bug", "test_club.py::test_next_to_seeded_bug"]
    configure(
        project, acknowledge=[{"code": "TRC077", "about": about, "reason": "seeded"}]
    )
    result = run(project, "pytest", RETRIES)
    wrong = {"hypothesis", "group", "subtest", "replaced", "next_to_seeded_bug"}
    assert failed(result) == {*wrong, "swallowed"}
    result.stdout.fnmatch_lines(["*test_swallowed expects or catches*TRC077*"])


@pytest.mark.parametrize(
    ("command", "n"), [("pytest", 1), ("pytest", 77), ("pytest -n1", 77)]
)
def test_fixture_never_validates(
    project: pytest.Pytester, command: str, n: int
) -> None:
    code = f"""
        @pytest.fixture
        def narrow():
            return TraceValidator()("Club")

        @pytest.fixture(scope="session")
        def wide():
            yield (trace := TraceValidator()("Club"))
            join(trace, {n})

        def test_it(narrow, wide):
            join(narrow, {n})
        """
    result = run(project, command, code)
    assert result.ret == (n == 77)
    assert str(result.stdout).count("the trace diverges") == 2 * result.ret


@pytest.mark.parametrize("n", [1, 77])
def test_class_never_validates(project: pytest.Pytester, n: int) -> None:
    code = f"""
        class Tests(unittest.TestCase):
            @classmethod
            def setUpClass(cls):
                cls.trace = TraceValidator()("Club")

            def test_it(self):
                join(self.trace, {n})
        """
    assert run(project, "unittest", code).ret == (n == 77)


LATE_STEPS = {
    "atexit": "atexit.register(step)",
    "cleanup": "request.config.add_cleanup(step)",
    "thread": "threading.Thread(target=lambda: main.join() or step()).start()",
    "process": "FORK.Process(target=lambda: ended.wait(60) and step()).start()",
}


@pytest.mark.parametrize("is_acknowledged", [False, True])
@pytest.mark.parametrize("place", LATE_STEPS)
def test_step_after_the_summary(
    project: pytest.Pytester, place: str, is_acknowledged: bool
) -> None:
    if is_acknowledged:
        configure(project, acknowledge=[{"code": "TRC078", "reason": "intended"}])
    code = f"""
        main, ended = threading.main_thread(), FORK.Event()

        def test_it(tla_trace, request):
            trace = join(tla_trace("Club"), 1)
            step = lambda: join(trace, WRONG)
            atexit.register(ended.set)
            {LATE_STEPS[place]}
        """
    result = run(project, "pytest", code)
    result.stdout.fnmatch_lines(["*1 passed*"])
    assert ("TRC078" in str(result.stdout)) != is_acknowledged
    assert result.ret == (not is_acknowledged)


def test_all_exit_handlers_run(project: pytest.Pytester) -> None:
    project.makepyfile(
        test_a="""
        import atexit
        traces = []
        atexit.register(print, "the last handler")
        atexit.register(lambda: traces[0].step("Join"))
        """
    )
    code = """
        class Tests(unittest.TestCase):
            def test_it(self):
                __import__("test_a").traces.append(block(1))
        """
    result = run(project, "unittest", code)
    result.stdout.fnmatch_lines(["the last handler", "error: *TRC078*"])
    assert result.ret == 1


LEFTOVER_TASKS = """
async def until_cancelled(then):
    try:
        await asyncio.sleep(60)
    finally:
        then()

async def in_block(*caught):
    with TraceValidator() as tla_trace, contextlib.suppress(*caught):
        await until_cancelled(lambda: join(tla_trace("Club"), N))

class Tests(unittest.IsolatedAsyncioTestCase):
    async def leave(self, work):
        self.task = asyncio.create_task(work)
        await asyncio.sleep(0)

    async def test_open_block(self):
        await self.leave(in_block())

    async def test_caught_cancellation(self):
        await self.leave(in_block(asyncio.CancelledError))

    async def test_new_block(self):
        await self.leave(until_cancelled(lambda: block(N)))
"""


@each_runner
@pytest.mark.parametrize("n", [1, 77])
def test_leftover_task(project: pytest.Pytester, runner: str, n: int) -> None:
    result = run(project, runner, f"N = {n}{LEFTOVER_TASKS}")
    assert result.ret == (n == 77)
    errors = [line for line in result.outlines if re.match(r"\.*error: ", line)]
    assert len(failed(result) or errors) == 3 * result.ret


@each_runner
def test_late_step_of_a_leftover_task(project: pytest.Pytester, runner: str) -> None:
    code = f"""{LEFTOVER_TASKS}
    async def test_late(self):
        trace = block(1)
        await self.leave(until_cancelled(lambda: join(trace, WRONG)))
    """
    result = run(project, f"{runner} -k test_late", code)
    result.stdout.fnmatch_lines(["*error: *TRC078*"])
    assert result.ret == 1


@each_runner
@pytest.mark.parametrize(
    "broken", ["tool", "java", "Club.tla", "Model.cfg", "conformance.config.json"]
)
def test_no_pass_without_validation(
    project: pytest.Pytester, monkeypatch: pytest.MonkeyPatch, runner: str, broken: str
) -> None:
    if broken == "tool":
        monkeypatch.setenv("TLA_CONFORMANCE", "./missing")
    elif broken == "java":
        if node := shutil.which("node"):
            (project.path / "node").symlink_to(node)
        monkeypatch.setenv("PATH", str(project.path))
        monkeypatch.delenv("JAVA_HOME", raising=False)
    else:
        (project.path / broken).write_text("nonsense")
    code = f"""
        if {broken == "java"}:
            from tla_conformance import runtimes
            runtimes.packaged_java_directory = lambda: None

        class Tests(unittest.TestCase):
            def test_caught(self):
                with pytest.raises(Exception):
                    block(WRONG)

            @unittest.expectedFailure
            def test_expected(self):
                block(WRONG)

            def test_skipped(self):
                self.test_caught()
                self.skipTest("no Java")

        @pytest.mark.xfail
        def test_xfail(tla_trace):
            join(tla_trace("Club"), WRONG)

        @pytest.mark.xfail
        def test_xpass():
            Tests().test_caught()
        """
    result = run(project, runner, code)
    is_pytest = runner == "pytest"
    assert failed(result) == {"caught", "expected", *["xfail", "xpass"] * is_pytest}
    result.stdout.fnmatch_lines(["*warning: *test_skipped were not validated"])


def test_late_step_of_an_empty_test(project: pytest.Pytester) -> None:
    code = """
        def test_it(tla_trace):
            atexit.register(join, tla_trace("Club"), WRONG)
            pytest.skip()
        """
    result = run(project, "pytest", code)
    result.stdout.fnmatch_lines(["error: *a step was recorded after*"])
    assert result.ret == 1


def test_empty_examples_without_a_runner(project: pytest.Pytester) -> None:
    code = """
        from hypothesis import given, settings, strategies as st

        @settings(deadline=None)
        @given(st.none())
        def example(_):
            with TraceValidator() as tla_trace:
                tla_trace("Club")

        example()
        """
    result = run(project, "test_club", code)
    result.stdout.fnmatch_lines(["error: *every example was empty"])
    assert result.ret == 1


def test_forked_server_keeps_recording(project: pytest.Pytester) -> None:
    spec = project.path / "Club.tla"
    spec.write_text(spec.read_text().replace(r"n \notin members", "TRUE"))
    code = """
        @pytest.fixture
        def serve(request):
            def start(get_trace, n):
                def work():
                    trace = join(get_trace(), n)
                    ready.set()
                    while True:
                        join(trace, 1)
                        time.sleep(0.0005)
                ready = FORK.Event()
                (server := FORK.Process(target=work, daemon=True)).start()
                request.addfinalizer(lambda: server.kill() or server.join())
                ready.wait(60)
            return start

        pytestmark = pytest.mark.parametrize("n", [1, 2, 3, WRONG])

        def test_shared(tla_trace, serve, n):
            trace = tla_trace("Club")
            serve(lambda: trace, n)

        def test_own(tla_trace, serve, n):
            serve(lambda: tla_trace("Club"), n)

        def test_block(serve, n):
            with TraceValidator() as tla_trace:
                test_shared(tla_trace, serve, n)
        """
    result = run(project, "pytest", code)
    assert failed(result) == {"shared[77]", "own[77]", "block[77]"}
    result.stdout.no_fnmatch_line("*TRC004*")


@each_runner
def test_skip_after_the_trace_started(project: pytest.Pytester, runner: str) -> None:
    code = """
        class Tests(unittest.TestCase):
            def test_block(self):
                with TraceValidator() as tla_trace:
                    tla_trace("Club")
                    self.skipTest("enough")

            def test_cleanup(self):
                self.addCleanup((tla_trace := TraceValidator()).validate)
                tla_trace("Club")
                self.skipTest("enough")

            def test_right(self, n=1):
                join(TraceValidator()("Club"), n)
                self.skipTest("enough")

            def test_wrong(self):
                self.test_right(WRONG)

        class WithFixture(unittest.TestCase):
            @pytest.fixture(autouse=True)
            def start(self, tla_trace):
                join(tla_trace("Club"), 1)
                tla_trace("Guild")
                with TraceValidator() as validator:
                    yield validator("Club")

            def test_fixture(self):
                self.skipTest("enough")
        """
    result = run(project, runner, code)
    assert failed(result) == {"wrong"}
    result.stdout.fnmatch_lines(["*the trace diverges*"])


def test_only_operation_had_no_effect(project: pytest.Pytester) -> None:
    code = """
        from hypothesis import given, settings, strategies as st

        @pytest.mark.parametrize("effects", [[False], [False, True]])
        @settings(deadline=None)
        @given(st.data())
        def test_it(effects, data):
            with TraceValidator() as tla_trace:
                with tla_trace("Club").begin("Join", {"n": 1}) as call:
                    if not data.draw(st.sampled_from(effects)):
                        call.had_no_effect()
        """
    result = run(project, "pytest", code)
    assert outcomes(result) == {"it[effects0]": "FAILED", "it[effects1]": "PASSED"}
    result.stdout.fnmatch_lines(["*every example was empty"])


def test_patched_getpid_is_not_a_fork(project: pytest.Pytester) -> None:
    code = """
        @pytest.mark.parametrize("n", [1, WRONG])
        def test_it(monkeypatch, n):
            with pytest.raises(KeyError), TraceValidator() as tla_trace:
                monkeypatch.setattr(os, "getpid", lambda: 4242)
                join(tla_trace("Club"), n)
                raise KeyError
        """
    result = run(project, "pytest", code)
    assert outcomes(result) == {"it[1]": "PASSED", "it[77]": "FAILED"}
