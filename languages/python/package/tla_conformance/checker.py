"""Validates traces in one process of the tool, which keeps TLC and the spec loaded."""

from __future__ import annotations

import contextlib
import json
import subprocess
from collections.abc import Sequence
from pathlib import Path
from typing import NamedTuple

from .launch import ToolError, tool_command, tool_environment

_EXIT_SECONDS = 10


class Report(NamedTuple):
    """The exit code and the output of `tla-conformance check`."""

    exit_code: int
    text: str


class Checker:
    """The client of harness/cli/commands/check/checkHost.ts, started on first use."""

    def __init__(self, cwd: Path, out_directory: Path) -> None:
        self._cwd = cwd
        self._out_directory = out_directory
        self._log = out_directory / "stderr.txt"
        self._process: subprocess.Popen[bytes] | None = None

    def check(
        self, files: Sequence[Path], spec: str, project: str | None, directory: Path
    ) -> Report:
        """Validate traces with the config file that is nearest to `directory`."""
        request = {
            "paths": [str(file) for file in files],
            "spec": spec,
            "project": project,
            "directory": str(directory),
        }
        try:
            line = self._exchange(json.dumps(request).encode())
        except BaseException:
            # After a timeout or Ctrl-C, the next test must not get this answer.
            self.close()
            raise
        if not line.endswith(b"\n"):
            self.close()
            log = self._log.read_text(encoding="utf-8", errors="replace")
            raise ToolError(f"tla-conformance ended without a verdict\n{log}")
        response = json.loads(line)
        return Report(response["exitCode"], response["text"])

    def _exchange(self, request: bytes) -> bytes:
        process = self._process = self._process or self._start()
        assert process.stdin is not None
        assert process.stdout is not None
        # If the process has ended, the missing response reports it.
        with contextlib.suppress(OSError):
            process.stdin.write(request + b"\n")
            process.stdin.flush()
        return process.stdout.readline()

    def _start(self) -> subprocess.Popen[bytes]:
        with self._log.open("wb") as log:
            return subprocess.Popen(
                [*tool_command("checkHost.js"), str(self._out_directory)],
                cwd=self._cwd,
                env=tool_environment(),
                stdin=subprocess.PIPE,
                stdout=subprocess.PIPE,
                stderr=log,
            )

    def close(self) -> None:
        """End the process. The next check starts another one."""
        process, self._process = self._process, None
        if process is None:
            return
        # Closing its input is not enough, because a forked process may hold it open.
        process.terminate()
        try:
            process.communicate(timeout=_EXIT_SECONDS)
        except subprocess.TimeoutExpired:
            process.kill()
            process.wait()
