"""Checks at the end of a test what none of its examples can check alone."""

from __future__ import annotations

import atexit
import sys
import threading
import traceback
from collections.abc import Callable
from types import FrameType
from typing import TYPE_CHECKING, ClassVar

from .failures import Failures
from .session import session
from .traces import LATE_STEP

if TYPE_CHECKING:
    import unittest

UNVALIDATED = "a TraceValidator was never validated: use `with`, or call validate()"

_TEST_CASES = ("unittest.case", "unittest.async_case")


class Examples:
    """The uses of `TraceValidator` in one test."""

    of_pytest: ClassVar[Examples | None] = None
    """Set by the plugin while pytest runs a test function."""

    def __init__(self, test: str, failures: Failures | None = None) -> None:
        self.test = test
        self.failures = failures
        # For each validator that is still unused, the method that validates it.
        self.unvalidated: set[Callable[[], None]] = set()
        self.has_empty = False
        self.has_nonempty = False
        self.has_late_step = False
        self.is_finished = False

    def finish(self) -> str:
        """Return why the test fails although no example raised, or an empty string."""
        for validate in list(self.unvalidated):
            validate()
        self.is_finished = True
        if self.unvalidated:
            return UNVALIDATED
        if self.has_late_step:
            return LATE_STEP
        if self.has_empty and not self.has_nonempty:
            return "the test recorded no event: every example was empty"
        return ""


# Keyed by the identity of a `TestCase`, or else by the place of the call.
_running: dict[object, Examples] = {}


def find_examples(caller: FrameType) -> Examples | None:
    """Return the examples of the test that `caller` belongs to, if there is one."""
    if Examples.of_pytest is not None:
        return Examples.of_pytest
    is_example = False
    frames = list(traceback.walk_stack(caller))
    main = threading.main_thread().ident or 0
    if main != threading.get_ident():
        frames += traceback.walk_stack(sys._current_frames().get(main))
    for frame, _ in frames:
        module = frame.f_globals.get("__name__")
        is_example |= module == "hypothesis.core"
        if module == "unittest.case" and frame.f_code.co_name == "run":
            return _of_test_case(frame.f_locals["self"])
    return _of_script(describe_place(caller)) if is_example else None


def is_leftover_task(caller: FrameType) -> bool:
    """Return whether `IsolatedAsyncioTestCase` is ending the tasks of a past test."""
    for frame, _ in traceback.walk_stack(caller):
        module = frame.f_globals.get("__name__")
        if module in _TEST_CASES and frame.f_code.co_name == "run":
            return bool(module == "unittest.async_case")
    return False


def describe_place(frame: FrameType) -> str:
    return f"{frame.f_code.co_filename}:{frame.f_lineno}"


def _of_test_case(case: unittest.TestCase) -> Examples:
    failures = Failures(case.id())

    def finish() -> None:
        outcome = getattr(case, "_outcome", None)
        failures.is_skipped = _is_skipped(case, outcome)
        if (failure := _running.pop(id(case)).finish()) and not failures.is_skipped:
            case.fail(failure)
        is_xfailed = bool(getattr(outcome, "expectedFailure", None))
        if not is_xfailed and any(
            item.catcher() == "unittest.case" for item in failures
        ):
            return
        if failure := failures.settle(is_expected=is_xfailed):
            case.fail(failure)

    examples = Examples(case.id(), failures)
    if _running.setdefault(id(case), examples) is examples:
        case.addCleanup(finish)
    return _running[id(case)]


def _is_skipped(case: unittest.TestCase, outcome: object) -> bool:
    # A custom result may have no such list.
    result = getattr(outcome, "result", None)
    skipped = getattr(result, "skipped", None)
    return isinstance(skipped, list) and any(
        isinstance(entry, tuple) and entry[0] is case for entry in skipped
    )


def _of_script(place: str) -> Examples:
    """Without a test runner, only the exit marks the last example."""

    def finish() -> None:
        if failure := _running.pop(place).finish():
            session.fail(f"{place}: {failure}")

    if place not in _running:
        _running[place] = Examples(place)
        atexit.register(finish)
    return _running[place]
