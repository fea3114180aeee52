# Runs every test with new seeds.
name: nightly

on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  full:
    strategy:
      fail-fast: false
      matrix:
        shard: [1, 2, 3, 4, 5, 6]
    uses: ./.github/workflows/suite.yml
    with:
      command: .ci/full ${{ matrix.shard }}/6
      logs: logs-${{ matrix.shard }}
  # The shards run as root, so they cannot notice a test that fails without it.
  user:
    uses: ./.github/workflows/suite.yml
    with:
      command: useradd -m user && chown -R user . && setpriv --reuid user --regid user --init-groups env HOME=/home/user ./test
      logs: logs-user
