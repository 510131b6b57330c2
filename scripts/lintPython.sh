#!/usr/bin/env bash
# Runs ruff and mypy on the Python client and the wheel's sources. Installs both tools in a cached virtual environment.
set -euo pipefail
cd "$(dirname "$0")/../languages/python"

venv="${XDG_CACHE_HOME:-$HOME/.cache}/tla-conformance-ci/python-lint"
[ -x "$venv/bin/pip" ] || python3 -m venv "$venv"
"$venv/bin/pip" install --quiet --disable-pip-version-check --requirement package/requirements-lint.txt

files=(./*.py package __tests__/{scenarios,endings}.py ../../docs/example/aiorwlock)
"$venv/bin/ruff" check --no-cache --config pyproject.toml "${files[@]}"
"$venv/bin/ruff" format --no-cache --config pyproject.toml --check "${files[@]}"
"$venv/bin/mypy" --cache-dir "$venv/mypy-cache"
