"""The fixture `tla_trace`, which fails a test unless its traces conform to the spec."""

from __future__ import annotations

from collections.abc import Iterator
from pathlib import Path
from typing import TYPE_CHECKING, Any

import pytest

from .checker import Checker
from .launch import ToolError

if TYPE_CHECKING:
    from .tla import Trace


class TraceFactory:
    """The value of the fixture `tla_trace`. Each call starts a trace."""

    def __init__(self, test: pytest.Item, directory: Path, checker: Checker) -> None:
        self._test = test
        self._directory = directory
        self._checker = checker
        self._traces: list[Trace] = []
        self._files: dict[tuple[str, str | None], list[Path]] = {}
        self._is_validated = False

    def __call__(
        self, spec: str, *, project: str | None = None, **options: Any
    ) -> Trace:
        """Start a trace, which is validated when the test function returns.

        Args:
            spec: The name of the TLA+ module.
            project: The project in the config file. The default is the first one with
                this spec.
            options: The keyword arguments of `tla.Trace`.
        """
        # pytest loads this plugin in every run, so the client is imported on first use.
        from .tla import Trace

        if self._is_validated:
            pytest.fail("tla_trace was called after the test function returned")
        file = self._directory / f"{len(self._traces) + 1}.ndjson"
        trace = Trace(spec, file, **{"purpose": self._test.nodeid, **options})
        self._traces.append(trace)
        self._files.setdefault((spec, project), []).append(file)
        return trace

    def _close(self) -> None:
        for trace in self._traces:
            trace.close()

    def _find_failures(self) -> list[str]:
        self._is_validated = True
        self._close()
        if not self._files:
            return ['the test recorded no trace: call tla_trace("NameOfTheSpec")']
        directory = self._test.path.parent
        try:
            reports = [
                self._checker.check(files, spec, project, directory)
                for (spec, project), files in self._files.items()
            ]
        except ToolError as error:
            return [str(error)]
        return [report.text for report in reports if report.exit_code != 0]


_factories: dict[pytest.Item, TraceFactory] = {}


@pytest.fixture(scope="session")
def _tla_checker(
    pytestconfig: pytest.Config, tmp_path_factory: pytest.TempPathFactory
) -> Iterator[Checker]:
    cwd = pytestconfig.invocation_params.dir
    checker = Checker(cwd, tmp_path_factory.mktemp("tla-runs"))
    yield checker
    checker.close()


@pytest.fixture
def tla_trace(
    request: pytest.FixtureRequest,
    tmp_path_factory: pytest.TempPathFactory,
    _tla_checker: Checker,
) -> Iterator[TraceFactory]:
    """Start a trace with `tla_trace("Spec")`. The test fails unless it conforms."""
    directory = tmp_path_factory.mktemp("tla-trace")
    factory = TraceFactory(request.node, directory, _tla_checker)
    _factories[request.node] = factory
    yield factory
    _factories.pop(request.node)._close()


# This runs after the test function, unless that raised. In the fixture's teardown,
# pytest would count the test as passed, and report a separate error.
@pytest.hookimpl(trylast=True)
def pytest_runtest_call(item: pytest.Item) -> None:
    failures = _factories[item]._find_failures() if item in _factories else []
    if failures:
        pytest.fail("\n\n".join(failures), pytrace=False)
