"""Keeps a failed validation from being lost when its test does not fail."""

from __future__ import annotations

from os import getpid
from typing import ClassVar, NamedTuple

from .checker import Verdict
from .session import session

# An exception that reaches one of these modules was not caught by the test.
_TOP_LEVEL = {"_pytest.runner", "unittest.case", "threading"}


class Failure(NamedTuple):
    verdict: Verdict
    error: BaseException | None = None
    """The exception that was raised for the verdict, if any."""

    def catcher(self) -> str:
        """Return the module that has caught the exception, if it is known."""
        traceback = self.error.__traceback__ if self.error else None
        return str(traceback.tb_frame.f_globals.get("__name__")) if traceback else ""

    def is_caught_by_test(self) -> bool:
        return self.error is not None and self.catcher() not in _TOP_LEVEL


class Failures(list[Failure]):
    """The failed validations of one test."""

    of_pytest: ClassVar[Failures | None] = None
    """Set by the plugin while pytest runs a test or its fixtures."""

    def __init__(self, test: str) -> None:
        self.test = test
        self.process = getpid()

    def settle(self, *, is_expected: bool) -> str:
        """Return why a test fails that would otherwise not, or an empty string."""
        # The test may demonstrate a known or seeded bug, so this is only a doubt.
        is_expected |= any(failure.is_caught_by_test() for failure in self)
        verdicts = [failure.verdict for failure in reversed(self)]
        warnings: dict[str, str] = {}
        for verdict in verdicts:
            if not is_expected:
                return verdict.text
            default = (
                f"{self.test} has not failed, but the validation of its traces has"
            )
            passed, doubt = verdict.doubt("TRC077", default)
            if not passed:
                return f"{doubt}\n{verdict.text}"
            if doubt:
                warnings.setdefault(doubt, f"{doubt}\n{verdict.text}")
        self.clear()
        for warning in warnings.values():
            session.warn(warning)
        return ""
