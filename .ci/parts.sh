# The parts of .ci/run and .ci/release, which CONTRIBUTING.md describes. Both scripts source this file.

fail() { printf 'ci: %s\n' "$*" >&2; exit 70; }

[ $((BASH_VERSINFO[0] * 100 + BASH_VERSINFO[1])) -ge 404 ] ||
  fail "bash 4.4 or newer is required, but this is $BASH_VERSION. On macOS, run: brew install bash"

is_full() { [ "${CONFORMANCE_FULL:-0}" != 0 ]; }

all_parts=(checks conformance compatibility tests e2e oracles metamorphic)
if is_full; then all_parts+=(thresholds simulation); fi
# These need servers, browsers and package managers that change independently of this repository.
if is_full && [ "${is_gate:-}" != true ]; then all_parts+=(external windows); fi
for part in "$@"; do
  [[ " ${all_parts[*]} " == *" $part "* ]] || fail "unknown part '$part'; the parts are: ${all_parts[*]}"
done
parts="${*:-${all_parts[*]}}"

# Prints the test files of a part. Git selects them, because vitest does not apply --exclude to projects.
tests_of() {
  local paths page_tests
  local external=(scripts/e2e/{clusterExamples.java,etcd.java,kafka.java,mongodb.java,postgres.java,report.firefox,stryker.java,zookeeperSpec.java}.test.ts)
  # The gate repeats only `checks` after a change of the changelog, and also `e2e` after that of another page. These parts
  # must therefore have all tests that read such a file.
  mapfile -t page_tests < <(git grep --untracked -lE '\.md["`]' -- '*.test.ts' ':!scripts/e2e' ':!scripts/windows')
  page_tests+=(scripts/schemas)
  case "$1" in
    checks) paths=(scripts/{compatibility/listCases,e2e/links,releaseNotes}.test.ts) ;;
    tests) paths=(':!scripts/e2e' ':!scripts/windows' ':!harness/oracles' "${page_tests[@]/#/:!}") ;;
    e2e) paths=(scripts/e2e "${page_tests[@]}" "${external[@]/#/:!}") ;;
    oracles) paths=(harness/oracles ':!harness/oracles/metamorphic') ;;
    metamorphic) paths=(harness/oracles/metamorphic) ;;
    thresholds) paths=(harness/oracles/differential/{largeChoices,domains}.java.test.ts harness/replay) ;;
    external) paths=("${external[@]}" scripts/e2e/install.java.test.ts) ;;
    windows) paths=(scripts/windows) ;;
    *) return 0 ;;
  esac
  git ls-files --cached --others --exclude-standard "${paths[@]}" | grep '\.test\.ts$' || fail "Git lists no tests for $1"
}
