# The steps of .ci/run that check only the files which differ from the commit in .ci/checked. The nightly run checks all
# files, as does a clone that lacks this commit.

checked="$(grep -v '^#' .ci/checked)"

checks_everything() { is_full || ! git cat-file -e "$checked^{commit}" 2>/dev/null; }

# Lists the changed, new and deleted files among the given paths, each followed by a zero byte.
list_changes() {
  git diff -z --name-only --no-renames "$checked" -- "$@" && git ls-files -z --others --exclude-standard -- "$@"
}

# If Git fails, the files count as changed.
has_changed() {
  local size
  checks_everything || ! size="$(list_changes "$@" | wc -c)" || [ "$size" -gt 0 ]
}

# Prettier needs minutes of one core for all the TypeScript.
format() {
  # The version of this package is also in the lock file, but has no checksum there.
  if has_changed .prettierignore '*.prettierrc*' '*.editorconfig' || ! git diff --quiet -G'"integrity"' "$checked" -- package-lock.json; then
    npm run format
  elif has_changed; then
    list_changes | xargs -0 npx prettier --check --ignore-unknown --no-error-on-unmatched-pattern
  fi
}

# `lint_client SCRIPT PATH...` runs the script if it has changed, or a file among the paths that a linter may read.
lint_client() {
  if has_changed "$@" ':!*.md' ':!*.ts'; then "$1"; else echo "$1: no changes since ${checked:0:8}"; fi
}

# Like their tests, the linters of Go and Rust run only where the compiler is installed.
lint_with() {
  if command -v "$1" >/dev/null; then lint_client "${@:2}"; else echo "${GITHUB_ACTIONS:+::warning::}$2 not run: $1 is missing"; fi
}

client_lint() {
  lint_client scripts/lintPython.sh languages/python docs/example/aiorwlock pyproject.toml .python-version &&
    lint_client scripts/lintJava.sh languages/java &&
    lint_with go scripts/lintGo.sh languages/go &&
    lint_with cargo scripts/lintRust.sh languages/rust
}
