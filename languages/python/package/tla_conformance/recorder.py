"""The trace of a test, which has times and call sites, and reports late steps."""

from __future__ import annotations

import inspect
from collections.abc import Callable
from pathlib import Path
from typing import Any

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
    """Uses the test's clock, so that the host knows the order across traces."""

    call_sites: dict[str, list[int]]
    clock: Callable[[int], int]

    def next_seq(self) -> int:
        seq = super().next_seq()
        self.call_sites.setdefault(_call_site(), []).append(seq)
        return seq

    def needs_timestamps(self) -> bool:
        return True

    def next_time(self) -> str:
        self._seq[1] = now = self.clock(self._seq[1])
        return f"{now // 1000}.{now % 1000:03}"


class Recorder(Trace):
    def __init__(
        self,
        spec: str,
        file: Path,
        clock: Callable[[int], int],
        admit_step: Callable[[], bool],
        **options: Any,
    ) -> None:
        self._admit_step = admit_step
        super().__init__(spec, file, **options)
        self.call_sites: dict[str, list[int]] = {}
        if isinstance(self._file, _TimestampedFile):
            self._file.call_sites = self.call_sites
            self._file.clock = clock

    def _file_type(self) -> type[_TraceFile]:
        return _TimestampedFile

    def seal(self) -> None:
        """Close the file, and report later steps unless the test has called `close`."""
        # `_file` remains set, so that steps still reach `_write`.
        with _write_lock:
            if self._file is not None:
                self._file.close()

    def _write(self, event: str, node: str | None, call: Call | None = None) -> str:
        with _write_lock:
            if self._file is not None and self._admit_step():
                message = super()._write(event, node, call)
                # Another process may have sealed the trace since the step was admitted.
                self._admit_step()
                return message
        return ""
