#!/usr/bin/env bash
# Runs the scenarios in the current directory with pytest. See scripts/e2e/testIntegrations.java.test.ts.
set -eu
here=$(dirname "$0")
. "$here/setup.sh"

cp "$here/scenarios.py" test_scenarios.py
run_pytest -v | tee output.txt
sed -En 's/^test_scenarios.py::test_scenario\[([a-z_]+)\] (FAILED|ERROR).*/\1/p' output.txt >failed.txt
