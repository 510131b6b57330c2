"""What the tests of one process share: the host, a directory, a clock and warnings."""

from __future__ import annotations

import atexit
import contextlib
import os
import sys
import time
from collections.abc import Callable, Collection
from os import getpid
from pathlib import Path
from tempfile import gettempdir, mkdtemp

from .checker import Checker
from .exit_status import decide_after_exit_handlers


def print_warning(text: str) -> None:
    # `unittest --buffer` discards what a passing test writes to `sys.stderr`.
    print(text, file=sys.__stderr__)


class Session:
    def __init__(self) -> None:
        self.checker = Checker()
        self.show_warning: Callable[[str], None] = print_warning
        self.fail_run: Callable[[], None] = self._fail_at_exit
        self._process = getpid()
        self._has_failed = False
        # The checks that wait for the end of the test run, with the process of each.
        self.final_checks: dict[Callable[[], None], int] = {}
        self._warnings: set[str] = set()
        self._temporary_directory = gettempdir()
        self._root: str | None = None
        self._root_creator = 0
        # freezegun replaces the clock in every module's globals, but not in an object.
        self.time_ns = time.time_ns

    def warn(self, text: str) -> None:
        if text and text not in self._warnings:
            self._warnings.add(text)
            self.show_warning(text)

    def fail(self, text: str) -> None:
        """Report the failure of a test that has ended."""
        self.warn(f"error: {text}")
        self.fail_run()

    def _fail_at_exit(self) -> None:
        self._has_failed = True

    def finish(self) -> bool:
        """Return whether a test has failed that its runner could not report."""
        self.run_final_checks()
        self.close()
        return self._has_failed and self._process == getpid()

    def run_final_checks(self, excluded: Collection[object] = ()) -> None:
        for check, process in list(self.final_checks.items()):
            if process == getpid() and check not in excluded:
                self.final_checks.pop(check, None)
                check()

    def create_directory(self) -> Path:
        if self._root is None:
            self._root = mkdtemp(prefix="tla-traces-", dir=self._temporary_directory)
            self._root_creator = getpid()
        return Path(mkdtemp(prefix="", dir=self._root))

    def close(self) -> None:
        """End the host, and remove the directory unless it has a failure's traces."""
        self.checker.close()
        if self._root is not None and self._root_creator == getpid():
            with contextlib.suppress(OSError):
                os.rmdir(self._root)
                self._root = None


session = Session()
atexit.register(session.finish)
decide_after_exit_handlers(session.finish)
