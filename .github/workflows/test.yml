# Decides whether a pull request can land.
name: test

on:
  pull_request:

permissions:
  contents: read

concurrency:
  group: test-${{ github.ref }}
  cancel-in-progress: true

jobs:
  gate:
    uses: ./.github/workflows/suite.yml
    with:
      command: .ci/run
      logs: logs
