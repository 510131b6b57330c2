#!/usr/bin/env bash
# Runs each ending after each of two scenarios. See scripts/e2e/testIntegrations.java.test.ts.
set -eu
here=$(cd "$(dirname "$0")" && pwd)
. "$here/setup.sh"
cp "$here/endings.js" endings.test.mjs
for ending; do
  for scenario in conforming diverging; do
    status=0
    PROJECT=- ENDING=$ending SCENARIO=$scenario run_vitest >"$ending.$scenario.output" 2>&1 || status=$?
    echo $status >"$ending.$scenario.status"
  done
done
