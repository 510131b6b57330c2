# Sourced by scenarios.sh and endings.sh. Creates a Maven project in the current directory.
set -euo pipefail
here=$(dirname "$0")
if ! command -v mvn >/dev/null || ! javac --version | grep -qE ' (1[7-9]|[2-9][0-9])'; then
  echo "Maven and JDK 25 are needed"
  exit 77
fi

mkdir -p src/main/java/tla src/test/java
cp "$here/../pom.xml" .
cp "$here/../src/main/java/tla/Tla.java" src/main/java/tla
cp "$here/Scenario.java" src/test/java
