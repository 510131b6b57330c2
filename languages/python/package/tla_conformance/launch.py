"""Builds the command line and the environment that start the tool in this wheel."""

from __future__ import annotations

import os
import shutil
import sysconfig
from pathlib import Path

from . import runtimes

_NAME = "tla-conformance.exe" if os.name == "nt" else "tla-conformance"


class ToolError(Exception):
    """The tool could not be started, or ended without an answer."""


def tool_command(script: str) -> list[str]:
    """Return the command that runs one of the tool's scripts, or raise `ToolError`."""
    node = runtimes.machine_node() or runtimes.packaged_node()
    if node is None:
        raise ToolError(runtimes.NODE_ADVICE)
    return [node, str(Path(__file__).parent / "tool/dist" / script)]


def tool_environment() -> dict[str, str]:
    """Return the environment variables for `tool_command`."""
    env = {**os.environ, "TLA_CONFORMANCE_SCRIPT": _installed_script()}
    java = runtimes.packaged_java_directory()
    if java is not None:
        # JAVA_HOME would hide the machine's JDK, which a Maven driver needs.
        env["PATH"] = os.pathsep.join([*os.get_exec_path(), java])
    return env


def _installed_script() -> str:
    """Return the path of the installed command, which the tool's messages name."""
    script = Path(sysconfig.get_path("scripts"), _NAME)
    # pipx and `uv tool` link the script into the PATH. `pip --user` installs it there.
    in_path = shutil.which(_NAME)
    if in_path and (not script.exists() or script.samefile(in_path)):
        return os.path.abspath(in_path)
    if script.exists():
        return str(script)
    return str(Path(sysconfig.get_path("scripts", f"{os.name}_user"), _NAME))
