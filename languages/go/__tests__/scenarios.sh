#!/usr/bin/env bash
# Runs the scenarios in the current directory under go test, and lists those that fail in failed.txt.
. "$(dirname "$0")/setup.sh"
go test 2>&1 | tee output.txt
sed -n 's|^ *--- FAIL: TestScenarios/\([a-z_]*\) .*|\1|p' output.txt >failed.txt
