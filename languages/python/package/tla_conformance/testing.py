"""Trace validation without a fixture, for property-based tests and for unittest."""

from __future__ import annotations

import os
import sys
from os import getpid
from pathlib import Path
from typing import Self

from . import recorder  # noqa: F401 -- loaded before a test can patch `open`
from .checker import Verdict
from .examples import (
    UNVALIDATED,
    Examples,
    describe_place,
    find_examples,
    is_leftover_task,
)
from .failures import Failure, Failures
from .session import session
from .traces import TraceFactory

__all__ = ["TraceValidator"]


class TraceValidator(TraceFactory):
    """Starts traces like the fixture `tla_trace`, and validates them together on exit.

        with TraceValidator() as tla_trace:
            run_example(tla_trace("Lock"))

    Use a new validator for each example of a property-based test. An example may be
    empty, but pytest and unittest fail a test in which every example is empty.

    Args:
        directory: Where the search for the config file starts. The default is the
            directory of the calling file.
    """

    def __init__(self, *, directory: str | os.PathLike[str] | None = None) -> None:
        caller = sys._getframe(1)
        self._examples = find_examples(caller)
        if directory is None:
            directory = Path(caller.f_globals.get("__file__", ".")).parent
        test = self._examples.test if self._examples else describe_place(caller)
        super().__init__(test, Path(directory).absolute())
        self._has_ended = False
        self._creating_test = Failures.of_pytest
        if self._examples:
            self._examples.unvalidated.add(self._validate_without_raising)
        else:
            session.final_checks[self._validate_forgotten] = getpid()

    def __enter__(self) -> Self:
        # The block may outlast the test, in a fixture with a wider scope.
        self._mark_as_used()
        session.final_checks[self._validate_without_raising] = getpid()
        return self

    def __exit__(self, _type: object, error: BaseException | None, _: object) -> None:
        __tracebackhide__ = True
        process = session.final_checks.pop(self._validate_without_raising, None)
        if error is not None and process != getpid():
            return  # A forked process is exiting. Its parent validates its steps.
        # To replace a cancellation or Ctrl-C could keep the program running.
        if isinstance(error, KeyboardInterrupt) or (
            error is not None
            and not isinstance(error, (Exception, SystemExit))
            and self._failures() is not None
        ):
            self._validate_without_raising()
        else:
            # The test may catch the exception, as Hypothesis does for `assume`.
            self._validate(has_raised=error is not None)

    def validate(self) -> None:
        """End the traces and validate them, where a `with` block is not possible.

        Raises:
            AssertionError: The traces diverge, are inconclusive or cannot be checked.
        """
        __tracebackhide__ = True
        self._mark_as_used()
        self._validate(has_raised=False)

    def _validate(self, *, has_raised: bool) -> None:
        __tracebackhide__ = True
        verdict = self._end(has_raised=has_raised)
        if verdict.passed:
            return
        error = AssertionError(verdict.text)
        if is_leftover_task(sys._getframe()):
            self._report(verdict)
        elif (failures := self._failures()) is not None:
            failures.append(Failure(verdict, error))
        elif self._examples and self._examples.is_finished:
            self._report(verdict)
        raise error

    def _validate_without_raising(self) -> None:
        verdict = self._end(has_raised=True)
        if not verdict.passed:
            self._report(verdict)

    def _report(self, verdict: Verdict) -> None:
        """Fail the test or else the run, where no exception would reach the test."""
        if (failures := self._failures()) is not None:
            failures.append(Failure(verdict))
        else:
            session.fail(f"{self._test}: {verdict.text}")

    def _end(self, *, has_raised: bool) -> Verdict:
        if self._has_ended:
            return Verdict(passed=True)
        self._has_ended = True
        self._seal()
        examples = self._running_examples()
        # pytest does not pass a skip on to the fixture that has the block.
        has_raised |= self._creating_test is not None and self._creating_test.is_skipped
        try:
            if has_raised and not any(self._line_counts()):
                return Verdict(passed=True)
            verdict = self._check(may_be_empty=has_raised or examples is not None)
        finally:
            self._clean_up()
        if examples:
            # A failure needs no second one for being empty.
            examples.has_nonempty |= verdict.events > 0 or not verdict.passed
            examples.has_empty |= verdict.events == 0 and not has_raised
        return verdict

    def _failures(self) -> Failures | None:
        """Return the failures of the running test, if this process can fail it."""
        failures = Failures.of_pytest
        if failures is None and (examples := self._running_examples()):
            failures = examples.failures
        return (
            failures if failures is not None and failures.process == getpid() else None
        )

    def _running_examples(self) -> Examples | None:
        return None if self._examples and self._examples.is_finished else self._examples

    def _mark_as_used(self) -> None:
        if self._examples:
            self._examples.unvalidated.discard(self._validate_without_raising)
        else:
            session.final_checks.pop(self._validate_forgotten, None)

    def _validate_forgotten(self) -> None:
        session.warn(f"warning: {self._test}: {UNVALIDATED}")
        self._validate_without_raising()

    def _admit_step(self) -> bool:
        if self._is_sealed and (examples := self._running_examples()):
            examples.has_late_step = True
        return super()._admit_step()
