"""The traces of one test or example, which the host validates together."""

from __future__ import annotations

from contextlib import ExitStack, suppress
from io import FileIO
from json import dumps, loads
from mmap import mmap
from os import getpid
from pathlib import Path
from shutil import rmtree
from typing import TYPE_CHECKING, Any

from .checker import Verdict
from .file_locks import lock_trace
from .session import session

# pytest loads the plugin in every run, so the client is imported on first use.
if TYPE_CHECKING:
    from .recorder import Recorder
    from .tla import Trace

LATE_STEP = (
    "a step was recorded after its trace was validated, and was not checked. "
    "Stop the system earlier, or call trace.close() to end the recording."
)

# The indexes of the numbers that a factory shares with forked processes.
_IS_SEALED, _HAS_LATE_STEP, _LAST_TIME = range(3)


class TraceFactory:
    """The value of the fixture `tla_trace`. Each call starts a trace."""

    def __init__(self, test: str, config_directory: Path) -> None:
        from .tla import _forks

        self._test = test
        self._config_directory = config_directory
        self._directory = session.create_directory()
        # Lists the traces in a file, because a forked process may start one too.
        self._index = self._directory / ".index"
        self._shared = memoryview(mmap(-1, 24)).cast("q")
        self._process = getpid()
        self._earlier_forks = len(_forks)
        self._recorders: dict[str, Recorder] = {}
        self._verdict = Verdict(passed=True)
        self._has_failed = False
        self._is_cleaned_up = False

    def __call__(
        self, spec: str, *, project: str | None = None, **options: Any
    ) -> Trace:
        """Start a trace, which is validated together with the others of this test.

        Args:
            spec: The name of the TLA+ module.
            project: The project in the config file. The default is the first one with
                this spec.
            options: The keyword arguments of `tla.Trace`, such as `node`.
        """
        from .recorder import Recorder
        from .tla import Trace, _write_lock

        with _write_lock:
            if not self._admit_step():
                if getpid() != self._process:
                    return Trace(spec)
                raise AssertionError(f"{self._test} started a trace after validation")
            suffix = "" if getpid() == self._process else f"-{getpid()}"
            file = self._directory / f"{len(self._recorders) + 1}{suffix}.ndjson"
            options = {"purpose": self._test, **options}
            recorder = Recorder(spec, file, self._clock, self._admit_step, **options)
            self._recorders[str(file)] = recorder
            flags = [] if project is None else ["--project", project]
            with FileIO(self._index, "a") as index:
                index.write(dumps({"file": str(file), "flags": flags}).encode() + b"\n")
        return recorder

    @property
    def _is_sealed(self) -> bool:
        return bool(self._shared[_IS_SEALED])

    def _clock(self, after: int) -> int:
        """Return increasing microseconds, unaffected by another test's fake clock."""
        now = max(session.time_ns() // 1000, self._shared[_LAST_TIME] + 1, after + 1)
        self._shared[_LAST_TIME] = now
        return now

    def _admit_step(self) -> bool:
        if not self._is_sealed:
            return True
        self._shared[_HAS_LATE_STEP] = 1
        if self._is_cleaned_up or getpid() != self._process:
            self._check_for_late_step()
        return False

    def _entries(self) -> list[dict[str, Any]]:
        with suppress(FileNotFoundError), FileIO(self._index) as index:
            return [loads(line) for line in index.readall().split(b"\n")[:-1]]
        # If something has removed the directory, the host reports the missing files.
        return [{"file": file} for file in self._recorders]

    def _line_counts(self) -> list[int]:
        from .tla import _write_lock

        # Closing a file would release the `lockf` lock that another thread holds on it.
        with _write_lock:
            return [_line_count(entry["file"]) for entry in self._entries()]

    def _has_forked(self) -> bool:
        from .tla import _forks

        return len(_forks) > self._earlier_forks

    def _pause_recording(self, stack: ExitStack) -> list[dict[str, Any]]:
        """Return the entries, whose files do not change until `stack` is closed."""
        from .tla import _write_lock

        if self._has_forked() or not self._is_sealed:
            stack.enter_context(_write_lock)
        if not self._has_forked():
            return self._entries()
        locked: list[dict[str, Any]] = []
        while added := self._entries()[len(locked) :]:
            for entry in added:
                lock_trace(entry["file"], stack)
            locked += added
        return locked

    def _check(self, *, may_be_empty: bool) -> Verdict:
        with ExitStack() as stack:
            entries = self._pause_recording(stack)
            for entry in entries:
                if recorder := self._recorders.get(entry["file"]):
                    entry["callSites"] = recorder.call_sites
            request = {
                "test": self._test,
                "directory": str(self._config_directory),
                "traces": entries,
                "mayBeEmpty": may_be_empty,
            }
            self._verdict = verdict = session.checker.check(request)
        session.warn(verdict.warnings.strip())
        self._has_failed |= not verdict.passed
        return verdict

    def _seal(self) -> None:
        from .tla import _write_lock

        with _write_lock:
            self._shared[_IS_SEALED] = 1
            for recorder in self._recorders.values():
                recorder.seal()

    def _check_for_late_step(self) -> None:
        if self._shared[_HAS_LATE_STEP]:
            if text := self._verdict.doubt("TRC078", f"{self._test}: {LATE_STEP}"):
                if getpid() == self._process:
                    session.fail(text)
                else:  # Only the parent knows whether the doubt is acknowledged.
                    session.warn(f"warning: {text}")
        elif self._has_forked():
            # A forked process cannot report to this one, and may outlast the test run.
            session.final_checks[self._check_for_late_step] = getpid()

    def _clean_up(self) -> None:
        """Remove the traces, unless the `debug` command of a failure needs them."""
        self._seal()
        if not (self._has_failed and self._entries()):
            rmtree(self._directory, ignore_errors=True)
        self._recorders.clear()
        self._is_cleaned_up = True
        self._check_for_late_step()


def _line_count(file: str) -> int:
    """Return the number of lines after the header, or -1 if there is no header."""
    with suppress(OSError), FileIO(file) as trace:
        return trace.readall().count(b"\n") - 1
    return -1
