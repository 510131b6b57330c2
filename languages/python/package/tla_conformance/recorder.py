"""The trace of a test, which has times and call sites, and reports late steps."""

from __future__ import annotations

import inspect
from collections.abc import Callable
from pathlib import Path
from typing import Any

from .session import session
from .tla import Call, Trace, _TraceFile, _write_lock

# The packages that call a test, a thread or a callback.
_RUNNERS = {"_pytest", "asyncio", "concurrent", "hypothesis", "threading"}


def _call_site() -> str:
    """Return the line that is recording an event, and the line of its caller."""
    lines: list[str] = []
    frame = inspect.currentframe()
    while frame is not None and len(lines) < 2:
        package = str(frame.f_globals.get("__name__")).partition(".")[0]
        if package in _RUNNERS:
            break
        if package not in (__package__, "contextlib"):
            lines.append(f"{frame.f_code.co_filename}:{frame.f_lineno}")
        frame = frame.f_back
    return "\n".join(lines)


class _TimestampedFile(_TraceFile):
    """Uses the session's clock, so that the host knows the order across traces."""

    call_sites: dict[str, list[int]]

    def next_seq(self) -> int:
        seq = super().next_seq()
        self.call_sites.setdefault(_call_site(), []).append(seq)
        return seq

    def needs_timestamps(self) -> bool:
        return True

    def next_time(self) -> str:
        self._seq[1] = now = session.next_microsecond(after=self._seq[1])
        return f"{now // 1000}.{now % 1000:03}"


class Recorder(Trace):
    def __init__(self, spec: str, file: Path, **options: Any) -> None:
        self._on_late_step: Callable[[], None] | None = None
        super().__init__(spec, file, **options)
        self._counters = self._file._seq if self._file else [0]
        self.call_sites: dict[str, list[int]] = {}
        if isinstance(self._file, _TimestampedFile):
            self._file.call_sites = self.call_sites

    def _file_type(self) -> type[_TraceFile]:
        return _TimestampedFile

    def line_count(self) -> int:
        """Return the number of recorded lines, including those of forked processes."""
        return self._counters[0]

    def seal(self, on_late_step: Callable[[], None]) -> None:
        """Close the file, and report later steps unless the test has called `close`."""
        # `_file` remains set, so that steps still reach `_write`.
        with _write_lock:
            if self._file is not None:
                self._on_late_step = on_late_step
                self._file.close()

    def _write(self, event: str, node: str | None, call: Call | None = None) -> str:
        with _write_lock:
            if self._on_late_step is None:
                return super()._write(event, node, call)
        self._on_late_step()
        return ""
