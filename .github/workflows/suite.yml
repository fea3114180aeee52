# Runs one command of .ci, for the other workflows.
name: suite

on:
  workflow_call:
    inputs:
      command:
        required: true
        type: string
      logs:
        description: The name of the artifact that gets the logs
        required: true
        type: string
      dist:
        description: Tests the programs of the artifact "dist", and compiles none
        type: boolean
        default: false

permissions:
  contents: read

jobs:
  suite:
    runs-on: ubuntu-latest
    # The tests make namespaces, cgroups and loop devices, and keep their containers' layers in /tmp, which must not be an overlay itself.
    container:
      image: debian:12
      options: --privileged --init --cgroupns=host
      volumes: ["/tmp", "/dev:/dev", "/lib/modules:/lib/modules:ro", "/usr/bin/docker:/usr/local/bin/docker:ro"]
    timeout-minutes: 90
    steps:
      - name: Install what the checkout needs
        run: apt-get update && apt-get install -y --no-install-recommends ca-certificates git
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0 # the tests of upgrades build the last release
          persist-credentials: false
      - uses: ./.github/actions/prepare
      - if: inputs.dist
        uses: actions/download-artifact@v5
        with:
          name: dist
          path: build/dist
      - if: inputs.dist
        name: Unpack the programs
        run: |
          (cd build/dist && sha256sum --check --strict SHA256SUMS)
          mkdir build/published
          tar -xzf build/dist/orch-*-linux-amd64.tar.gz -C build/published --strip-components 1
          install -D build/dist/orch-client-linux-amd64 build/client/orch
          printf '%s\n' "ORCH_BINARY=$PWD/build/published/orch" "ORCH_CLIENT=$PWD/build/client/orch" >>"$GITHUB_ENV"
      - name: Test
        env:
          COMMAND: ${{ inputs.command }}
        run: sh -c "$COMMAND"
      - if: always()
        uses: actions/upload-artifact@v4
        with:
          name: ${{ inputs.logs }}
          path: build/test-*
