name: release

# Turns a version tag such as v1.2.3 into a GitHub release with the package, the wheel and the executables. See CONTRIBUTING.md.
on:
  push:
    tags: ["v*"]

permissions:
  contents: read

env:
  PRERELEASE: ${{ contains(github.ref_name, '-') }}
  # A build that cannot reach GitHub falls back to another TLC, which must not get into a release.
  TLC_JAR: tla2tools-1.7.4.jar

jobs:
  # Comes first, so that a wrong tag or a broken package is rejected before the long test run.
  package:
    runs-on: ubuntu-24.04
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - uses: actions/setup-java@v6
        with:
          distribution: temurin
          java-version: 25
      # `npm ci` builds the command, and `prepare` adds the other files of the package.
      - run: npm ci && npm run prepare
      - name: Check the tag against package.json and the changelog
        run: |
          mkdir "$RUNNER_TEMP/release"
          npx tsx scripts/releaseNotes.ts "$GITHUB_REF_NAME" > "$RUNNER_TEMP/release/notes.md"
      # npm's provenance requires the URL of the repository that builds the package.
      - name: Pack without scripts, so that nothing is built on installation
        run: |
          npm pkg delete scripts devDependencies allowScripts
          npm pkg set "repository=github:$GITHUB_REPOSITORY"
          npm pack --pack-destination "$RUNNER_TEMP/release"
      - name: Install the package, and check that it includes TLC and runs
        run: |
          mkdir "$RUNNER_TEMP/project"
          cd "$RUNNER_TEMP/project"
          echo '{}' > package.json
          npm install --ignore-scripts ../release/*.tgz
          test "$(cd node_modules/tla-conformance/dist && echo tla*.jar)" = "$TLC_JAR"
          cp node_modules/tla-conformance/docs/example/Lock.* .
          npx --no -- tla-conformance init
          npx --no -- tla-conformance run
      - name: Build the wheel, and check that it installs and runs
        run: |
          python3 -m venv "$RUNNER_TEMP/venv"
          source "$RUNNER_TEMP/venv/bin/activate"
          pip wheel --no-deps --wheel-dir "$RUNNER_TEMP/release" .
          pip install "$RUNNER_TEMP"/release/*.whl
          test "$(find "$RUNNER_TEMP/venv" -name 'tla*.jar' -printf %f)" = "$TLC_JAR"
          tla-conformance check docs/example/good.ndjson --config docs/example/conformance.config.json
      - uses: actions/upload-artifact@v7
        with:
          name: release
          path: ${{ runner.temp }}/release

  # Runs the parts of .ci/release in parallel jobs.
  everything:
    needs: package
    uses: ./.github/workflows/nightly.yml
    with: { release: true }

  # For projects that use neither npm nor pip. If it fails on an untested platform, the release lacks that executable.
  executable:
    needs: package
    continue-on-error: ${{ matrix.os != 'ubuntu-24.04' }}
    timeout-minutes: 30
    strategy:
      fail-fast: false
      matrix:
        include:
          - { os: ubuntu-24.04, file: tla-conformance, name: tla-conformance-linux-x64 }
          - { os: macos-26, file: tla-conformance, name: tla-conformance-macos-arm64 }
          - { os: windows-2025, file: tla-conformance.exe, name: tla-conformance-windows-x64.exe }
    runs-on: ${{ matrix.os }}
    defaults:
      run:
        shell: bash
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - uses: actions/setup-java@v6
        with:
          distribution: temurin
          java-version: 25
      - run: npm ci
      - run: node scripts/executable.js
      - run: grep -q "Permission is hereby granted" dist/licence-of-node.txt
      - run: test "$(cd dist && echo tla*.jar)" = "$TLC_JAR"
      - run: dist/${{ matrix.file }} doctor
      - run: ../../../dist/${{ matrix.file }} replay --spec Desk.tla --cfg Desk.cfg --driver driver.mjs
        working-directory: docs/example/desk
      - run: |
          mkdir files
          mv "dist/${{ matrix.file }}" "files/${{ matrix.name }}"
          if [ "$RUNNER_OS" = Linux ]; then mv dist/licence-of-node.txt files; fi
      - uses: actions/upload-artifact@v7
        with:
          name: release-${{ matrix.name }}
          path: files

  # gh publishes the release only when all of its files are uploaded.
  release:
    needs: [everything, executable]
    runs-on: ubuntu-24.04
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@v8
        with: { pattern: release*, merge-multiple: true, path: files }
      - run: |
          mv files/notes.md .
          gh release create "$GITHUB_REF_NAME" files/* --verify-tag --notes-file notes.md --prerelease="$PRERELEASE"
        env:
          GH_TOKEN: ${{ github.token }}
          GH_REPO: ${{ github.repository }}

  # Publishes the same file to npm with signed provenance, if the repository variable PUBLISH_TO_NPM is "true". It uses
  # trusted publishing, so no secret is needed. The package must already exist: publish its first version manually, then
  # trust this workflow and allow it to publish. Without --allow-publish, the registry answers with 403:
  #   npm trust github tla-conformance --repo OWNER/REPOSITORY --file release.yml --allow-publish
  # A prerelease such as v1.2.3-rc.1 is published under the dist-tag "next".
  npm:
    needs: release
    if: vars.PUBLISH_TO_NPM == 'true'
    runs-on: ubuntu-24.04
    permissions:
      id-token: write
    steps:
      # Trusted publishing requires npm 11.5 or newer.
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - uses: actions/download-artifact@v8
        with:
          name: release
      - run: npm publish ./*.tgz --access public ${{ env.PRERELEASE == 'true' && '--tag next' || '' }}
