name: release

# Publishes a version tag, v1.2.3, with a signed statement of where and how it was built. No secret is needed: npm trusts
# this workflow. For that, the package must exist: publish its first version by hand (`npm publish --access public`), and
# then name this repository and release.yml on the package's page at npm, under "Trusted publisher".
on:
  push:
    tags: ["v*"]

permissions:
  contents: read
  id-token: write

jobs:
  everything:
    uses: ./.github/workflows/nightly.yml

  publish:
    needs: everything
    runs-on: ubuntu-latest
    steps:
      - uses: actions/checkout@v7
      # npm 11.5 or newer, which can prove who it is.
      - uses: actions/setup-node@v7
        with:
          node-version: 24
      - uses: actions/setup-java@v6
        with:
          distribution: temurin
          java-version: 17
      - run: npm ci
      # The tag is the version, and provenance needs the address of the repository that builds it.
      - run: npm version --no-git-tag-version --allow-same-version "${GITHUB_REF_NAME#v}"
      - run: npm pkg set "repository=github:$GITHUB_REPOSITORY"
      - run: npm publish --access public

  # For projects without npm: one file for each system, beside the release on GitHub.
  executable:
    needs: publish
    permissions:
      contents: write
    strategy:
      matrix:
        include:
          - { os: ubuntu-latest, file: tla-conformance, name: tla-conformance-linux-x64 }
          - { os: macos-latest, file: tla-conformance, name: tla-conformance-macos-arm64 }
          - { os: windows-latest, file: tla-conformance.exe, name: tla-conformance-windows-x64.exe }
    runs-on: ${{ matrix.os }}
    defaults:
      run:
        shell: bash
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 22
      - uses: actions/setup-java@v6
        with:
          distribution: temurin
          java-version: 17
      - run: npm ci
      - run: npm version --no-git-tag-version --allow-same-version "${GITHUB_REF_NAME#v}"
      - run: node scripts/executable.js
      - run: dist/${{ matrix.file }} doctor
      - run: |
          mv "dist/${{ matrix.file }}" "${{ matrix.name }}"
          gh release view "$GITHUB_REF_NAME" >/dev/null || gh release create "$GITHUB_REF_NAME" --generate-notes || true
          gh release upload "$GITHUB_REF_NAME" "${{ matrix.name }}" dist/licence-of-node.txt --clobber
        env:
          GH_TOKEN: ${{ github.token }}
