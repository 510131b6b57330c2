# Sourced by scenarios.sh and endings.sh. Creates a package in the current directory.
set -eu
command -v cargo >/dev/null || exit 77
here="$(dirname "$0")"

cat >Cargo.toml <<TOML
[package]
name = "scenarios"
edition = "2021"

[dev-dependencies]
tla-conformance = { path = "$here/.." }
TOML
mkdir tests
cp "$here/scenarios.rs" tests
