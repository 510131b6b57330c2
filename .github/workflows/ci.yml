name: ci

# Runs the quick tests, which take minutes. nightly.yml runs everything.
on:
  push:
    branches: [main]
  pull_request:

# A new commit cancels the run of its pull request. Each commit on main keeps its run, which stores a baseline.
concurrency:
  group: ci-${{ github.event.pull_request.number || github.sha }}
  cancel-in-progress: true

permissions:
  contents: read

jobs:
  ci:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    strategy:
      fail-fast: false
      matrix:
        parts: [checks, conformance compatibility, tests, e2e oracles metamorphic]
    steps:
      - uses: actions/checkout@v7
        # The linters need the commit in .ci/checked, and the report needs the base of a pull request to show what is new.
        with: { fetch-depth: 0 }
      - uses: actions/setup-node@v7
        with:
          node-version: 26
          cache: npm
      - uses: actions/setup-java@v6
        with:
          distribution: temurin
          java-version: 25
      # These enable the tests of the pytest plugin and the Python example.
      - uses: actions/setup-python@v6
        with:
          python-version-file: .python-version
      - run: pip install pytest
      # Restore the TLC jar and the results of earlier runs. Caches are immutable, so each run saves a new one.
      - uses: actions/cache/restore@v6
        with:
          path: ~/.cache/tla-conformance
          key: tla-conformance-${{ strategy.job-index }}-${{ github.run_id }}-${{ github.run_attempt }}
          restore-keys: tla-conformance-${{ strategy.job-index }}-
      # Restore the results for the base commit. Pull requests never save this cache, or they would restore their own.
      - uses: actions/cache/restore@v6
        with:
          path: ~/.cache/tla-conformance/bases
          key: tla-base-${{ github.event.pull_request.base.sha || github.sha }}
          restore-keys: tla-base-
      - run: .ci/run ${{ matrix.parts }}
      # Save the cache even if a test failed.
      - if: ${{ !cancelled() }}
        uses: actions/cache/save@v6
        with:
          path: ~/.cache/tla-conformance
          key: tla-conformance-${{ strategy.job-index }}-${{ github.run_id }}-${{ github.run_attempt }}
      - if: ${{ !cancelled() && github.event_name != 'pull_request' && contains(matrix.parts, 'conformance') }}
        uses: actions/cache/save@v6
        with:
          path: ~/.cache/tla-conformance/bases
          key: tla-base-${{ github.sha }}
      - if: failure()
        uses: actions/upload-artifact@v7
        with:
          name: runs-${{ matrix.parts }}
          path: runs

  platforms:
    uses: ./.github/workflows/platforms.yml
