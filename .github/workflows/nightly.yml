name: nightly

# Runs all tests with an empty cache every night, and those of the gate before a release (release.yml). Only a scheduled
# run draws new seeds. They derive from the run's number, so a job that is run again keeps its seeds.
on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:
  workflow_call:
    inputs:
      release:
        description: Whether a release depends on this run. Untested platforms may then fail.
        type: boolean
        default: false

permissions:
  contents: read

jobs:
  everything:
    runs-on: ubuntu-24.04
    timeout-minutes: 240
    strategy:
      fail-fast: false
      matrix:
        parts:
          - checks conformance compatibility
          - tests
          - e2e
          - oracles
          - metamorphic
          - thresholds simulation
          - external
          - windows
        # The gate does not have these two parts.
        exclude:
          - parts: ${{ inputs.release && 'external' || 'none' }}
          - parts: ${{ inputs.release && 'windows' || 'none' }}
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
          cache: npm
      - uses: actions/setup-java@v6
        with:
          distribution: temurin
          java-version: 25
      # These enable the tests of the Python example. Go, Rust, Maven and CMake are preinstalled on the runner.
      - uses: actions/setup-python@v6
        with:
          python-version-file: .python-version
      - run: pip install pytest mypy ruff
      # The examples of docs/postgresql.md and docs/clusters.md start their own servers.
      - if: matrix.parts == 'external'
        run: sudo apt-get update && sudo apt-get install -y postgresql etcd-server valkey-server zookeeper
      - if: matrix.parts == 'windows'
        run: sudo apt-get update && sudo apt-get install -y --no-install-recommends wine wine64
      # Ubuntu has no Consul, so .ci/run installs it from conda-forge.
      - uses: mamba-org/setup-micromamba@v3
      # The job `metamorphic` draws the new seeds of that part.
      - id: gate
        if: inputs.release || matrix.parts == 'metamorphic'
        run: .ci/release ${{ matrix.parts }}
      - if: steps.gate.outcome == 'skipped'
        run: |
          if [ "$GITHUB_EVENT_NAME" = schedule ]; then export TEST_SEED="${GITHUB_RUN_NUMBER}000"; fi
          echo "TEST_SEED=${TEST_SEED:-}"
          .ci/run ${{ matrix.parts }}
        env:
          CONFORMANCE_FULL: 1
          # The test of the Kafka recipe downloads a broker with Maven. Fail if it cannot, instead of skipping it.
          CONFORMANCE_REQUIRE_KAFKA: 1
      - if: failure()
        uses: actions/upload-artifact@v7
        with:
          name: runs-${{ matrix.parts }}
          path: runs

  # Each job has 30 seeds, because the test that every pair of features occurs needs at least 25.
  metamorphic:
    if: github.event_name == 'schedule'
    runs-on: ubuntu-24.04
    timeout-minutes: 240
    strategy:
      fail-fast: false
      matrix: { first: ["000", "030"] }
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with: { node-version: 26, cache: npm }
      - uses: actions/setup-java@v6
        with: { distribution: temurin, java-version: 25 }
      - run: .ci/run metamorphic
        env:
          CONFORMANCE_FULL: 1
          METAMORPHIC_SEED: ${{ github.run_number }}${{ matrix.first }}
          METAMORPHIC_RUNS: 15000
      - if: failure()
        uses: actions/upload-artifact@v7
        with:
          name: runs-metamorphic-${{ matrix.first }}
          path: runs

  # Measures how soon seeded bugs are found. The gate's part `simulation` tests the unchanged implementations.
  bugs:
    if: ${{ !inputs.release }}
    runs-on: ubuntu-24.04
    timeout-minutes: 300
    strategy:
      fail-fast: false
      matrix:
        system: [etcd, election, ledger]
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
          cache: npm
      - uses: actions/setup-java@v6
        with:
          distribution: temurin
          java-version: 25
      - run: npm ci
      - run: npm run bench:bugs -- --system ${{ matrix.system }}

  tlc:
    uses: ./.github/workflows/tlc.yml

  platforms:
    uses: ./.github/workflows/platforms.yml
    with:
      release: ${{ inputs.release == true }}
