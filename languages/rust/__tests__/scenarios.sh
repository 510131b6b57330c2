#!/usr/bin/env bash
# Runs each file in scenarios/ as a test under cargo test, and lists the failed tests in failed.txt.
. "$(dirname "$0")/setup.sh"
for file in scenarios/*.txt; do
  name="$(basename "$file" .txt)"
  echo "#[test] fn scenario_$name() { validate(|test| drop(interpret(\"$name\", &test))) }" >>tests/scenarios.rs
done

cargo test --offline | tee output.txt
sed -n 's/^test scenario_\(.*\) \.\.\. FAILED$/\1/p' output.txt >failed.txt
