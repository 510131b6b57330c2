name: platforms

# Uses the tool on each operating system as the README describes. ci.yml and nightly.yml call it.
on:
  workflow_call:
    inputs:
      release:
        description: Whether a release depends on this run. macOS and Windows may then fail.
        type: boolean
        default: false

permissions:
  contents: read

jobs:
  readme:
    runs-on: ${{ matrix.os }}
    timeout-minutes: 30
    continue-on-error: ${{ inputs.release && matrix.os != 'ubuntu-24.04' }}
    strategy:
      fail-fast: false
      matrix: { os: [ubuntu-24.04, macos-26, windows-2025] }
    defaults:
      run:
        shell: bash
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with: { node-version: 26, cache: npm }
      - uses: actions/setup-java@v6
        with: { distribution: temurin, java-version: 25 }
      - name: Install and run in a new project
        run: |
          url="$(node -p 'url.pathToFileURL(".").href')"
          mkdir "$RUNNER_TEMP/my project"
          cp docs/example/Lock.tla docs/example/Lock.cfg "$RUNNER_TEMP/my project"
          cd "$RUNNER_TEMP/my project"
          echo '{ "type": "module" }' > package.json
          node -e "fs.appendFileSync('.npmrc', '\nallow-git=root\n')"
          npm install --save-dev "git+$url"
          npx tla-conformance init
          npx tla-conformance run
      - run: npm ci
      - name: Run the README's checks and its replay
        run: npx vitest run scripts/e2e/readme.java.test.ts
      - name: Test the platform-specific code
        run: npx vitest run spawnGuarded runShellCommand openFiles provideOwnPackage
        env: { CONFORMANCE_FULL: 1 }

  # Uses a Java that the runner has preinstalled, but that is not its default.
  action:
    runs-on: ${{ matrix.os }}
    timeout-minutes: 15
    continue-on-error: ${{ inputs.release && matrix.os != 'ubuntu-24.04' }}
    strategy:
      fail-fast: false
      matrix: { os: [ubuntu-24.04, macos-26, windows-2022] }
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with: { node-version: 26 }
      - uses: ./
        with:
          folder: docs/example/desk
          command: |
            replay --spec Desk.tla --cfg Desk.cfg
            --driver "driver.mjs"
