name: nightly

# Runs all tests with an empty cache, every night and before a release (release.yml).
on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:
  workflow_call:
    inputs:
      release:
        description: Whether a release depends on this run. Untested platforms and the rolling TLC may then fail.
        type: boolean
        default: false

permissions:
  contents: read

jobs:
  everything:
    runs-on: ubuntu-latest
    # The metamorphic tests run in one worker, and can take four hours on a slow machine.
    timeout-minutes: 360
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 24
          cache: npm
      - uses: actions/setup-java@v6
        with:
          distribution: temurin
          java-version: 17
      # These enable the tests of the Python example. Go, Rust, Maven and CMake are preinstalled on the runner.
      - uses: actions/setup-python@v6
        with:
          python-version: "3.13"
      - run: pip install pytest mypy ruff
      # The examples of docs/postgresql.md and docs/clusters.md start their own servers.
      - run: sudo apt-get update && sudo apt-get install -y postgresql etcd-server valkey-server zookeeper
      # Ubuntu has no Consul, so .ci/run installs it from conda-forge.
      - uses: mamba-org/setup-micromamba@v2
      - run: .ci/run
        env:
          CONFORMANCE_FULL: 1
          # The test of the Kafka recipe downloads a broker with Maven. Fail if it cannot, instead of skipping it.
          CONFORMANCE_REQUIRE_KAFKA: 1
      - if: failure()
        uses: actions/upload-artifact@v7
        with:
          name: runs
          path: runs

  bugs:
    runs-on: ubuntu-latest
    timeout-minutes: 300
    strategy:
      fail-fast: false
      matrix:
        system: [etcd, election, ledger]
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 24
          cache: npm
      - uses: actions/setup-java@v6
        with:
          distribution: temurin
          java-version: 17
      - run: npm ci
      - run: npm run bench:bugs -- --system ${{ matrix.system }}

  tlc:
    uses: ./.github/workflows/tlc.yml
    with:
      full: true
      release: ${{ inputs.release == true }}

  platforms:
    uses: ./.github/workflows/platforms.yml
    with:
      release: ${{ inputs.release == true }}
