#!/usr/bin/env bash
# Runs rustfmt and Clippy on the Rust client and its example.
set -euo pipefail
cd "$(dirname "$0")/../languages/rust"

for tool in fmt clippy; do
  cargo "$tool" --version >/dev/null || {
    echo "cargo $tool is missing. Install Rust, and run: rustup component add rustfmt clippy" >&2
    exit 1
  }
done
export CARGO_TARGET_DIR="${CARGO_TARGET_DIR:-${XDG_CACHE_HOME:-$HOME/.cache}/tla-conformance-ci/rust-lint}"

# A copy of the client is formatted in the edition of the user's crate.
for edition in 2015 2018 2021 2024; do rustfmt --check --edition "$edition" src/tla.rs; done
rustfmt --check --edition 2024 __tests__/{abort,copy,endings,scenarios,serializer,validate}.rs
for manifest in Cargo.toml example/Cargo.toml; do
  cargo fmt --check --manifest-path "$manifest"
  cargo clippy --quiet --manifest-path "$manifest" --all-features --all-targets -- -D warnings
done
