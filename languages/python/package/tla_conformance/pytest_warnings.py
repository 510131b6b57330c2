"""Shows each warning of the tool once in pytest's summary, also with pytest-xdist."""

from __future__ import annotations

import re
from collections.abc import Iterator
from typing import Any

import pytest

from .session import session as tla_session

_KEY = "tla_conformance_warnings"
_FAILED_KEY = "tla_conformance_failed"


class WarningSummary:
    """Python's warnings are not used, because `-W error` would fail only one test."""

    def __init__(self, config: pytest.Config) -> None:
        self.texts: list[str] = []
        # A worker of pytest-xdist sends this dictionary to the controller at the end.
        self._output: dict[str, Any] = getattr(config, "workeroutput", {})
        self._output.update({_KEY: self.texts, _FAILED_KEY: False})
        self._previous = tla_session.show_warning, tla_session.fail_run
        tla_session.show_warning = self.texts.append
        tla_session.fail_run = self.fail_run
        config.add_cleanup(self._stop_collecting)

    def _stop_collecting(self) -> None:
        tla_session.show_warning, tla_session.fail_run = self._previous

    def fail_run(self) -> None:
        self._output[_FAILED_KEY] = True

    # The innermost wrapper ends before the summary is printed or sent.
    @pytest.hookimpl(hookwrapper=True, trylast=True)
    def pytest_sessionfinish(self, session: pytest.Session) -> Iterator[None]:
        yield
        self._stop_collecting()
        if self._output[_FAILED_KEY] and session.exitstatus == pytest.ExitCode.OK:
            session.exitstatus = pytest.ExitCode.TESTS_FAILED

    @pytest.hookimpl(optionalhook=True)
    def pytest_testnodedown(self, node: Any) -> None:
        output = getattr(node, "workeroutput", {})
        self.texts.extend(output.get(_KEY, []))
        if output.get(_FAILED_KEY):
            self.fail_run()

    def pytest_terminal_summary(self, terminalreporter: Any) -> None:
        if not self.texts:
            return
        terminalreporter.section("tla-conformance warnings", yellow=True)
        # Two workers may have the same warning in another group, or for another trace.
        texts = re.split(r"\n+(?=warning|error: )", "\n".join(self.texts))
        distinct = {re.sub(r"tla-traces-\S+", "", text): text for text in texts}
        for text in distinct.values():
            terminalreporter.line(text)
