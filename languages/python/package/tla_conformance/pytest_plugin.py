"""The fixture `tla_trace`, which fails a test unless its traces conform to the spec.

pytest reports a test's outcome before its teardown. Therefore the traces are validated
when the test function ends, and again if the teardown has added to them.
"""

from __future__ import annotations

import contextlib
import inspect
from collections.abc import Generator, Iterator
from dataclasses import dataclass, field
from typing import Any

import pytest

from .examples import Examples
from .failures import Failure, Failures
from .launch import ToolError
from .pytest_warnings import WarningSummary
from .session import session
from .traces import TraceFactory

__all__ = ["TraceFactory"]


@dataclass
class _Test:
    examples: Examples
    failures: Failures
    traces: TraceFactory | None = None
    has_teardown: bool = False
    has_passed: bool = False
    has_failed: bool = False
    expects_failure: bool = False
    validated_lines: list[int] | None = None
    errors: list[BaseException] = field(default_factory=list)

    def validate(self, traces: TraceFactory, *, awaits_steps: bool = False) -> None:
        """With `awaits_steps`, traces that have no step yet are left for later."""
        self.validated_lines = traces._line_counts()
        had_failed = traces._has_failed
        verdict = traces._check(may_be_empty=False)
        is_early = awaits_steps and not verdict.passed and not verdict.events
        if is_early and traces._check(may_be_empty=True).passed:
            self.validated_lines, traces._has_failed = None, had_failed
            return
        if not verdict.passed:
            error = pytest.fail.Exception(verdict.text, pytrace=False)
            self.failures.append(Failure(verdict, error))
            raise error

    def validate_remaining_steps(self) -> None:
        """Validate what an exception has left unvalidated, without replacing it."""
        if self.traces is None or self.traces._has_failed:
            return
        lines = self.traces._line_counts()
        if any(lines) and lines != self.validated_lines:
            self.validated_lines = lines
            verdict = self.traces._check(may_be_empty=True)
            if not verdict.passed:
                self.failures.append(Failure(verdict))

    def end(self) -> None:
        if self.traces:
            self.traces._seal()
            self.validate_remaining_steps()
            self.traces._clean_up()
            self.traces = None

    def amend(self, report: pytest.TestReport) -> None:
        """Add the failed validations that pytest has not seen, or has excused."""
        self.has_failed |= report.failed
        self.failures.is_skipped |= report.skipped and not hasattr(report, "wasxfail")
        self.expects_failure |= hasattr(report, "wasxfail")
        if self.has_failed:
            unseen = [item.verdict.text for item in self.failures if item.error is None]
            if unseen and report.failed:
                report.sections.append(("tla-conformance", unseen[-1]))
        elif report.when != "setup":
            text = self.failures.settle(is_expected=self.expects_failure)
            if text:
                report.outcome, report.longrepr, self.has_failed = "failed", text, True
                vars(report).pop("wasxfail", None)


_tests: dict[pytest.Item, _Test] = {}


def _test_of(item: pytest.Item) -> _Test:
    return _tests.setdefault(item, _Test(Examples(item.nodeid), Failures(item.nodeid)))


@pytest.fixture(scope="session")
def _tla_checker() -> None:
    """Load the client and start the host before any test patches the process."""
    from . import recorder  # noqa: F401 -- pytest's import hook calls `open`

    session.checker.extend_environment()
    # Each test tries again, and reports the error as its failure.
    with contextlib.suppress(ToolError):
        session.checker.start()


@pytest.fixture
def tla_trace(request: pytest.FixtureRequest, _tla_checker: None) -> TraceFactory:
    """Start a trace with `tla_trace("Spec")`. The test fails unless it conforms."""
    item = request.node
    _test_of(item).traces = traces = TraceFactory(item.nodeid, item.path.parent)
    return traces


def pytest_configure(config: pytest.Config) -> None:
    config.pluginmanager.register(WarningSummary(config))
    config.pluginmanager.register(_Lifecycle())
    config.add_cleanup(session.close)


def pytest_collection_finish() -> None:
    # A conftest.py may have set variables such as JAVA_HOME.
    session.checker.extend_environment()


@pytest.hookimpl(trylast=True)
def pytest_runtest_call(item: pytest.Item) -> None:
    """Runs after the test function, unless that raised."""
    test = _test_of(item)
    failure = test.examples.finish()
    # A method of a `TestCase` does not raise: pytest stores its skip or its error.
    if getattr(item, "_excinfo", None):
        test.validate_remaining_steps()
        return
    if failure:
        pytest.fail(failure, pytrace=False)
    # A fixture may record all steps in its teardown, for example from a log.
    if test.traces and (any(test.traces._line_counts()) or not test.has_teardown):
        test.validate(test.traces, awaits_steps=test.has_teardown)


@pytest.hookimpl(trylast=True)
def pytest_runtest_teardown(item: pytest.Item) -> None:
    """Runs after the teardown of all fixtures, unless that raised."""
    test = _test_of(item)
    if test.traces and test.has_passed:
        test.traces._seal()
        if test.traces._line_counts() != test.validated_lines:
            test.validate(test.traces)


class _Lifecycle:
    """Maintains `_tests`. Unlike the hooks above, wrappers also run after a failure."""

    def __init__(self) -> None:
        # This run of pytest may be nested in a test or in a validator's block.
        self._outer_tests = set(_tests)
        self._outer_checks = set(session.final_checks)
        self._outer_failures = Failures.of_pytest
        # The failures of each test's last attempt, which a retry must not hide.
        self._earlier: dict[pytest.Item, list[Failure]] = {}

    @pytest.hookimpl(hookwrapper=True)
    def pytest_runtest_setup(self, item: pytest.Item) -> Iterator[None]:
        Failures.of_pytest = _test_of(item).failures
        Failures.of_pytest.extend(self._earlier.pop(item, []))
        yield

    @pytest.hookimpl(hookwrapper=True)
    def pytest_fixture_setup(self, fixturedef: Any, request: Any) -> Iterator[None]:
        function = inspect.unwrap(fixturedef.func)
        if isinstance(request.node, pytest.Item) and fixturedef.argname != "tla_trace":
            _test_of(request.node).has_teardown |= (
                inspect.isgeneratorfunction(function)
                or inspect.isasyncgenfunction(function)
                or "request" in fixturedef.argnames
            )
        yield

    @pytest.hookimpl(hookwrapper=True)
    def pytest_runtest_call(self, item: pytest.Item) -> Generator[None, Any]:
        test = _test_of(item)
        previous, Examples.of_pytest = Examples.of_pytest, test.examples
        outcome = yield
        Examples.of_pytest = previous
        if outcome.excinfo and outcome.excinfo[0] is not KeyboardInterrupt:
            test.examples.finish()
            test.validate_remaining_steps()

    @pytest.hookimpl(hookwrapper=True)
    def pytest_runtest_teardown(self, item: pytest.Item) -> Iterator[None]:
        yield
        _test_of(item).end()

    # The outermost wrapper sees the report after `xfail` has changed it.
    @pytest.hookimpl(hookwrapper=True, tryfirst=True)
    def pytest_runtest_makereport(
        self, item: pytest.Item, call: Any
    ) -> Generator[None, Any]:
        outcome = yield
        test = _test_of(item)
        if call.when == "call":
            test.has_passed = call.excinfo is None
        if call.excinfo:
            test.errors.append(call.excinfo.value)
        if not outcome.excinfo:
            test.amend(outcome.get_result())
        if call.when == "teardown":
            del _tests[item]
            Failures.of_pytest = self._outer_failures
            self._earlier[item] = test.failures.for_retry(test.errors)

    @pytest.hookimpl(trylast=True)
    def pytest_sessionfinish(self, exitstatus: int) -> None:
        """Handle the test that `pytest.exit` or Ctrl-C has left without a report."""
        Failures.of_pytest = self._outer_failures
        for item in _tests.keys() - self._outer_tests:
            test = _tests.pop(item)
            if exitstatus != pytest.ExitCode.INTERRUPTED:
                test.end()
                if text := test.failures.settle(is_expected=False):
                    session.fail(f"{item.nodeid}: {text}")
            elif test.traces:
                session.warn(
                    f"warning: {item.nodeid} was interrupted, and not validated"
                )
                test.traces._clean_up()
        session.run_final_checks(excluded=self._outer_checks)
