#!/usr/bin/env bash
# Runs each given ending of endings_test.go after two scenarios, and writes ENDING.SCENARIO.output and .status.
. "$(dirname "$0")/setup.sh"
cp "$here/endings_test.go" . && go test -c -o endings || exit
for ending; do
  cp "configs/$ending.json" conformance.config.json
  limit=10m
  [ "$ending" != timeout ] || limit=1s
  for scenario in conforming diverging; do
    # go test always passes -test.paniconexit0.
    TMPDIR=$PWD SCENARIO=$scenario ./endings -test.paniconexit0 -test.timeout $limit -test.v \
      -test.run "TestEndings/^${ending%_with_*}\$" >"$ending.$scenario.output" 2>&1
    echo $? >"$ending.$scenario.status"
  done
done
