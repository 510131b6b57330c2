#!/usr/bin/env bash
# Runs each given test of endings.rs after two scenarios, and writes ENDING.SCENARIO.output and .status.
. "$(dirname "$0")/setup.sh"
cat "$here/endings.rs" >>tests/scenarios.rs
cargo test --offline --no-run
ulimit -c 0
set +e
for ending; do
  cp "configs/$ending.json" conformance.config.json
  for scenario in conforming diverging; do
    TMPDIR=$PWD SCENARIO=$scenario cargo test --offline -- --exact "${ending%_with_*}" >"$ending.$scenario.output" 2>&1
    echo $? >"$ending.$scenario.status"
  done
done
