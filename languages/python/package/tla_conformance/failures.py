"""Keeps a failed validation from being lost when its test does not fail."""

from __future__ import annotations

from collections.abc import Iterable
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
    has_failed_attempt: bool = False
    """Whether it has failed an earlier attempt of the test."""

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
        self.is_skipped = False

    def for_retry(self, errors: Iterable[BaseException]) -> list[Failure]:
        """Return what the next attempt inherits, after this one has raised `errors`."""
        escaped = _ids_with_causes(errors)
        return [
            failure
            if failure.is_caught_by_test() and id(failure.error) not in escaped
            else Failure(failure.verdict, has_failed_attempt=True)
            for failure in self
            if failure.verdict.events
        ]

    def settle(self, *, is_expected: bool) -> str:
        """Return why a test fails that would otherwise not, or an empty string."""
        if self and self.is_skipped and not any(item.verdict.events for item in self):
            # The test may have been skipped because Java is missing.
            text = self[-1].verdict.text
            session.warn(
                f"warning: the traces of {self.test} were not validated\n{text}"
            )
            self.clear()
        # The test may demonstrate a known or seeded bug, so this can be acknowledged.
        is_caught = any(failure.is_caught_by_test() for failure in self)
        default = f"{self.test} hides that its traces were not validated"
        for verdict, _, has_failed_attempt in reversed(self):
            if not is_expected and (has_failed_attempt or not is_caught):
                return verdict.text
            if doubt := verdict.doubt("TRC077", default):
                return f"{doubt}\n{verdict.text}"
        self.clear()
        return ""


def _ids_with_causes(errors: Iterable[BaseException]) -> set[int]:
    """Identify the exceptions, and all that they wrap, group or have replaced."""
    ids: set[int] = set()
    pending: list[object] = [*errors]
    while pending:
        error = pending.pop()
        if isinstance(error, BaseException) and id(error) not in ids:
            ids.add(id(error))
            pending += [error.__cause__, error.__context__]
            if isinstance(error, BaseExceptionGroup):
                pending += error.exceptions
    return ids
