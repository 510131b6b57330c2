"""The traces of one test or example, which the host validates together."""

from __future__ import annotations

import threading
from contextlib import nullcontext
from pathlib import Path
from shutil import rmtree
from typing import TYPE_CHECKING, Any

from .checker import Verdict
from .session import session

# pytest loads the plugin in every run, so the client is imported on first use.
if TYPE_CHECKING:
    from .recorder import Recorder
    from .tla import Trace

LATE_STEP = (
    "a step was recorded after its trace was validated, and was not checked. "
    "Stop the system earlier, or call trace.close() to end the recording."
)


class TraceFactory:
    """The value of the fixture `tla_trace`. Each call starts a trace."""

    def __init__(self, test: str, config_directory: Path) -> None:
        self._test = test
        self._config_directory = config_directory
        self._directory: Path | None = None
        self._recorders: list[Recorder] = []
        self._entries: list[dict[str, object]] = []
        self._lock = threading.Lock()
        self._is_sealed = False
        self._has_failed = False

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

        with self._lock:
            if self._is_sealed:
                raise AssertionError(f"{self._test} started a trace after validation")
            self._directory = self._directory or session.create_directory()
            file = self._directory / f"{len(self._recorders) + 1}.ndjson"
            recorder = Recorder(spec, file, **{"purpose": self._test, **options})
            self._recorders.append(recorder)
            flags = [] if project is None else ["--project", project]
            self._entries.append(
                {"file": str(file), "flags": flags, "callSites": recorder.call_sites}
            )
        return recorder

    def _line_counts(self) -> list[int]:
        return [recorder.line_count() for recorder in self._recorders]

    def _check(self, *, may_be_empty: bool) -> Verdict:
        from .tla import _write_lock

        request = {
            "test": self._test,
            "directory": str(self._config_directory),
            "traces": self._entries,
            "mayBeEmpty": may_be_empty,
        }
        # Other threads must not append to an open trace while the host reads it.
        with nullcontext() if self._is_sealed else _write_lock:
            verdict = session.checker.check(request)
        session.warn(verdict.warnings.strip())
        self._has_failed |= not verdict.passed
        return verdict

    def _seal(self) -> None:
        with self._lock:
            self._is_sealed = True
        for recorder in self._recorders:
            recorder.seal(self._report_late_step)

    def _report_late_step(self) -> None:
        session.warn(f"warning: {self._test}: {LATE_STEP}")

    def _clean_up(self) -> None:
        """Remove the traces, unless the `debug` command of a failure needs them."""
        self._seal()
        self._recorders.clear()
        if self._directory is not None and not self._has_failed:
            rmtree(self._directory, ignore_errors=True)
