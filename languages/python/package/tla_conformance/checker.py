"""The client of `tla-conformance check-host`, which keeps TLC and the spec loaded."""

from __future__ import annotations

import contextlib
import os
import threading
from collections.abc import Mapping

# Imported by name, because a test may patch these modules.
from json import dumps, loads
from subprocess import PIPE, Popen, TimeoutExpired
from tempfile import TemporaryFile
from typing import IO, Any, NamedTuple

from .launch import ToolError, tool_command, tool_environment

_EXIT_SECONDS = 10
_ADVICE = """\
Run `tla-conformance doctor`. If TLA_CONFORMANCE is set and that tool has no command
`check-host`, the tool is older than this client: update it, or unset the variable."""


class Verdict(NamedTuple):
    passed: bool
    events: int = 0
    text: str = ""
    warnings: str = ""
    doubts: Mapping[str, Any] | None = None

    def doubt(self, code: str, default: str) -> str:
        """Return the failure for a doubt, or an empty string if it is acknowledged."""
        outcome = (self.doubts or {}).get(code, {"passed": False, "text": default})
        return "" if outcome["passed"] else str(outcome["text"])


class _Host(NamedTuple):
    process: Popen[bytes]
    stderr: IO[bytes]


class Checker:
    """Starts the host on first use, unaffected by what the current test has patched."""

    def __init__(self) -> None:
        self._cwd = os.getcwd()
        self._env = dict(os.environ)
        self._host: _Host | None = None
        self._lock = threading.RLock()
        # Keeps the parent's hosts from being finalized in a forked process.
        self._inherited: list[_Host | None] = []
        if hasattr(os, "register_at_fork"):
            os.register_at_fork(after_in_child=self._leave_host_to_parent)

    def _leave_host_to_parent(self) -> None:
        self._inherited.append(self._host)
        self._host, self._lock = None, threading.RLock()

    def extend_environment(self) -> None:
        """Adopt the variables that are set now, without losing removed ones."""
        current = os.get_exec_path() if "PATH" in os.environ else []
        path = dict.fromkeys([*current, *os.get_exec_path(self._env)])
        self._env = {**self._env, **os.environ, "PATH": os.pathsep.join(path)}

    def check(self, request: Mapping[str, object]) -> Verdict:
        """Send a request. If the host fails, so does the verdict."""
        with self._lock:
            try:
                return self._exchange(dumps({"version": 1, **request}).encode())
            except ToolError as error:
                return Verdict(passed=False, text=str(error))
            except BaseException:
                # After a timeout or Ctrl-C, the next test must not get this response.
                self.close()
                raise

    def _exchange(self, request: bytes) -> Verdict:
        process = self.start()
        assert process.stdin is not None
        assert process.stdout is not None
        # If the process has ended, the missing response reports it.
        with contextlib.suppress(OSError):
            process.stdin.write(request + b"\n")
            process.stdin.flush()
        line = process.stdout.readline()
        with contextlib.suppress(ValueError, KeyError, TypeError):
            response: dict[str, Any] = {"doubts": None, **loads(line)}
            return Verdict(*[response[name] for name in Verdict._fields])
        output = (line + self.close()).decode(errors="replace")
        raise ToolError(f"tla-conformance ended without a verdict\n{output}\n{_ADVICE}")

    def start(self) -> Popen[bytes]:
        """Return the host's process, starting it if necessary, or raise `ToolError`."""
        if self._host is None:
            tool = self._env.get("TLA_CONFORMANCE")
            command = [tool] if tool else tool_command(self._env)
            stderr = TemporaryFile()  # noqa: SIM115 -- see `close`
            try:
                process = Popen(
                    [*command, "check-host"],
                    cwd=self._cwd,
                    env=tool_environment(self._env),
                    stdin=PIPE,
                    stdout=PIPE,
                    stderr=stderr,
                )
            except OSError as error:
                stderr.close()
                advice = "\nCorrect or unset TLA_CONFORMANCE." if tool else ""
                message = f"cannot start tla-conformance: {error}{advice}"
                raise ToolError(message) from error
            self._host = _Host(process, stderr)
        return self._host.process

    def close(self) -> bytes:
        """End the host and return its stderr. The next check starts another host."""
        host, self._host = self._host, None
        if host is None:
            return b""
        # A forked process may hold the host's input open. Windows has no fork, and
        # would not let a terminated host remove its files.
        if os.name != "nt":
            host.process.terminate()
        try:
            host.process.communicate(timeout=_EXIT_SECONDS)
        except TimeoutExpired:
            host.process.kill()
            host.process.wait()
        with host.stderr:
            host.stderr.seek(0)
            return host.stderr.read()
