#!/usr/bin/env bash
# Runs each file in scenarios/ as a JUnit test under Maven, and lists the tests that failed in failed.txt.
. "$(dirname "$0")/setup.sh"
{
  echo 'class ScenariosTest {'
  for file in scenarios/*.txt; do
    name=$(basename "$file" .txt)
    echo "  @org.junit.jupiter.api.Test void $name() { tla.Tla.validate(v -> Scenario.run(\"$name\", v)); }"
  done
  echo '}'
} >src/test/java/ScenariosTest.java

# The traces of failed tests are kept, so they go into this directory.
mvn --quiet --batch-mode test -Dmaven.test.failure.ignore "-DargLine='-Djava.io.tmpdir=$PWD'" \
  -Djunit.jupiter.execution.parallel.enabled=true -Djunit.jupiter.execution.parallel.mode.default=concurrent
sed -n 's/^ScenariosTest\.\([a-z_]*\).*<<< FAILURE!$/\1/p; s/.*<<< ERROR!$/&/p' \
  target/surefire-reports/ScenariosTest.txt >failed.txt
