# Runs in a container of Debian 12, after the checkout. The test scripts install the other packages themselves.
name: prepare
description: Installs the SDK of global.json, and the programs for which the tests would skip
runs:
  using: composite
  steps:
    - shell: bash
      run: |
        git config --global --add safe.directory "$GITHUB_WORKSPACE"
        apt-get install -y --no-install-recommends bzip2 curl kmod libicu72 nodejs npm openssh-client python3
    - uses: actions/setup-dotnet@v5
      with:
        global-json-file: global.json
    - uses: mamba-org/setup-micromamba@v2
      with:
        init-shell: none
        micromamba-binary-path: /usr/local/bin/micromamba
