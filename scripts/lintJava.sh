#!/usr/bin/env bash
# Runs javac's lints, google-java-format and Checkstyle on the Java client. Downloads the tools to a cache with Maven.
# With --fix, it formats the files first.
set -euo pipefail
cd "$(dirname "$0")/../languages/java"

for tool in javac mvn; do
  command -v "$tool" >/dev/null || { echo "$tool is missing: install JDK 25, and Maven" >&2; exit 1; }
done

lint=__tests__/lint
tools="${XDG_CACHE_HOME:-$HOME/.cache}/tla-conformance-ci/java-lint"
if ! cmp -s "$lint/pom.xml" "$tools/pom.xml"; then
  rm -rf "$tools"
  mvn --quiet --batch-mode --file "$lint/pom.xml" dependency:copy-dependencies -DoutputDirectory="$tools"
  cp "$lint/pom.xml" "$tools"
fi

quick=-XX:TieredStopAtLevel=1
files=(src/main/java/tla/Tla.java src/test/java/tla/Validate*.java __tests__/{Endings,Scenario}.java)
format=(--dry-run --set-exit-if-changed)
[ "${1:-}" != --fix ] || format=(--replace)

java "$quick" -jar "$tools"/google-java-format-*.jar "${format[@]}" "${files[@]}"
javac "-J$quick" --release 11 -Xlint:all -Xdoclint:all,-missing -Werror -d "$tools/classes" src/main/java/*/*.java
java "$quick" -Dorg.checkstyle.google.severity=error -cp "$tools/*" com.puppycrawl.tools.checkstyle.Main \
  -c /google_checks.xml "${files[@]}"
