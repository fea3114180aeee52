# Runs in a container of Debian 12, after the checkout. The test scripts install the other packages themselves.
name: prepare
description: Installs the SDK of global.json, and the programs for which the tests would skip
runs:
  using: composite
  steps:
    - shell: bash
      run: |
        git config --global --add safe.directory "$GITHUB_WORKSPACE"
        scripts/apt-get install -y --no-install-recommends bzip2 curl kmod libicu72 openssh-client python3
    - uses: actions/setup-dotnet@v5
      with:
        global-json-file: global.json
    # Debian 12 has Node.js 18, in which the tests' Playwright and Testcontainers do not load.
    - uses: actions/setup-node@v4
      with:
        node-version: 20
    - uses: mamba-org/setup-micromamba@v2
      with:
        init-shell: none
        micromamba-binary-path: /usr/local/bin/micromamba
    - shell: bash
      run: |
        micromamba create -y -p /opt/actionlint -c conda-forge actionlint
        ln -s /opt/actionlint/bin/actionlint /usr/local/bin/
