#!/usr/bin/env bash
# Runs each given test of Endings.java after two scenarios, and writes ENDING.SCENARIO.output and .status.
. "$(dirname "$0")/setup.sh"
cp "$here/Endings.java" src/test/java
# JUnit's own launcher starts faster than Maven, and does not treat System.exit(0) as a failure.
mvn --quiet --batch-mode test-compile dependency:copy -DoutputDirectory=junit \
  -Dartifact=org.junit.platform:junit-platform-console-standalone:1.14.5
set +e
for ending; do
  cp "configs/$ending.json" conformance.config.json
  for scenario in conforming diverging; do
    SCENARIO=$scenario java -XX:TieredStopAtLevel=1 "-Djava.io.tmpdir=$PWD" -jar junit/*.jar execute \
      --class-path target/classes:target/test-classes --select-class Endings --include-tag "${ending%_with_*}" \
      --fail-if-no-tests >"$ending.$scenario.output" 2>&1
    echo $? >"$ending.$scenario.status"
  done
done
