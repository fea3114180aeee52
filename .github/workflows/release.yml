# Publishes a release for a tag such as v1.2.3, which has to name the version in Directory.Build.props.
name: release

on:
  push:
    tags: ["v*"]

permissions:
  contents: read

jobs:
  build:
    runs-on: ubuntu-latest
    # A native program needs a C library as new as that of the system that linked it. Debian 12 gives programs that run on RHEL 9.
    container: debian:12
    timeout-minutes: 180
    steps:
      - name: Install what the next steps need
        run: apt-get update && apt-get install -y --no-install-recommends ca-certificates curl git libicu72
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0 # the packages get their version from the tag
          persist-credentials: false
      - uses: actions/setup-dotnet@v5
        with:
          global-json-file: global.json
      - name: Compare the tag with the version
        run: |
          grep -qF "<VersionPrefix>${GITHUB_REF_NAME#v}</VersionPrefix>" Directory.Build.props ||
            { echo "::error::Directory.Build.props does not have the version of $GITHUB_REF_NAME"; exit 1; }
      - name: Build
        run: |
          git config --global --add safe.directory "$GITHUB_WORKSPACE"
          scripts/dist --url "$GITHUB_SERVER_URL/$GITHUB_REPOSITORY/releases/download/$GITHUB_REF_NAME"
      - name: Install the client from the release
        run: sh build/dist/install.sh
      - uses: actions/upload-artifact@v4
        with:
          name: dist
          path: build/dist
          compression-level: 0
          if-no-files-found: error

  # Every test, with the very programs for x86-64 that are published.
  test:
    needs: build
    strategy:
      matrix:
        shard: [1, 2, 3, 4, 5, 6]
    uses: ./.github/workflows/suite.yml
    with:
      command: .ci/full ${{ matrix.shard }}/6
      logs: logs-${{ matrix.shard }}
      dist: true

  publish:
    needs: test
    runs-on: ubuntu-latest
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@v5
        with:
          name: dist
      - name: Verify and publish
        env:
          GH_TOKEN: ${{ github.token }}
        run: |
          sha256sum --check --strict SHA256SUMS
          gh release create "$GITHUB_REF_NAME" --repo "$GITHUB_REPOSITORY" --verify-tag --generate-notes ./*
