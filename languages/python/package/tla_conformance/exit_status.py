"""Fails a test run whose runner has already chosen its exit status."""

from __future__ import annotations

import atexit
import sys
from collections.abc import Callable
from contextlib import suppress
from os import _exit


def decide_after_exit_handlers(has_failed: Callable[[], bool]) -> None:
    """Exit with status 1 if `has_failed` returns true after all exit handlers."""

    class Last:
        def __del__(self) -> None:
            if has_failed():
                for stream in (sys.stdout, sys.stderr, sys.__stdout__, sys.__stderr__):
                    if stream is not None:
                        with suppress(Exception):
                            stream.flush()
                _exit(1)

    # Only `_exit` can still change the status, but in a handler it would skip the other
    # handlers. CPython releases the arguments of all handlers after the last has run.
    atexit.register(lambda _: None, Last())
