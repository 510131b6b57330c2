#!/usr/bin/env bash
# Runs each ending after each of two scenarios. See scripts/e2e/testIntegrations.java.test.ts.
set -eu
here=$(dirname "$0")
. "$here/setup.sh"

cp "$here/endings.py" test_endings.py
for ending; do
  name=${ending%_with_*}
  cp "configs/$ending.json" conformance.config.json
  for scenario in conforming diverging; do
    export SCENARIO=$scenario
    status=0
    case $name in
      unittest_*) python3 -m unittest "test_endings.Tests.test_${name#unittest_}" ;;
      case_*) run_pytest "test_endings.py::Tests::test_${name#case_}" ;;
      *) run_pytest -p test_endings "test_endings.py::test_$name" ;;
    esac >"$ending.$scenario.output" 2>&1 || status=$?
    echo $status >"$ending.$scenario.status"
  done
done
