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
