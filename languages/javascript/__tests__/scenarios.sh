#!/usr/bin/env bash
# Runs the table of scenarios for scripts/e2e/testIntegrations.java.test.ts. The project is an option of the plugin, so
# vitest runs once for each.
set -eu
here=$(cd "$(dirname "$0")" && pwd)
. "$here/setup.sh"
cp "$here/scenarios.js" scenarios.test.mjs
for project in $(awk '$1 == "trace" { print $2 }' scenarios/* | sort -u); do
  PROJECT=$project run_vitest 2>&1 | tee -a output.txt
done
sed -n 's/^ FAIL  scenarios.test.mjs > //p' output.txt >failed.txt
