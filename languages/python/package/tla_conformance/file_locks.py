"""Keeps forked processes from appending to a trace while the host reads it."""

from __future__ import annotations

from contextlib import ExitStack, suppress
from io import FileIO
from time import sleep

# The wait is limited, because a test may have stopped the process that holds the lock.
_ATTEMPTS = 3000


def lock_trace(file: str, stack: ExitStack) -> None:
    """Hold the lock that each writer of the file takes, until `stack` is closed."""
    import fcntl  # Windows has neither fcntl nor fork.

    # The host reports a missing file.
    with suppress(FileNotFoundError):
        trace = stack.enter_context(FileIO(file))
        for _ in range(_ATTEMPTS):
            with suppress(BlockingIOError, PermissionError):
                fcntl.lockf(trace, fcntl.LOCK_SH | fcntl.LOCK_NB)
                return
            sleep(0.001)
