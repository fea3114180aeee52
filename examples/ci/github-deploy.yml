# A workflow for GitHub Actions that deploys compose.yml and compose.orch.yml at every push to main. Copy it to .github/workflows.
# Images with "build" are built by the cluster, so the workflow needs neither Docker nor a registry.
#
# Create a user that may deploy only this stack, and open port 2378 of the managers (docs/guide/ci.md):
#
#     orch user create ci --role deployer --stack shop --address orch.shop.example
#
# In the repository's settings, save the printed token as the secret ORCH_TOKEN, and the URL of your release of the client
# (docs/guide/install.md#publish-a-release) as the variable ORCH_RELEASE. The token names the managers and their key,
# so no context has to be imported.
#
# A release in a private repository on GitHub needs a login. Save a token that may read that repository's contents as the secret
# ORCH_RELEASE_TOKEN. ORCH_RELEASE stays https://github.com/OWNER/REPOSITORY/releases/download/TAG.
name: deploy

on:
  push:
    branches: [main]

permissions:
  contents: read

# One deploy at a time, and none is cancelled halfway.
concurrency: deploy-shop

jobs:
  deploy:
    runs-on: ubuntu-latest
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
          submodules: recursive
          lfs: true
      - name: Install the client
        shell: bash # with pipefail
        env:
          ORCH_RELEASE: ${{ vars.ORCH_RELEASE }}
          GH_TOKEN: ${{ secrets.ORCH_RELEASE_TOKEN }}
        run: |
          : "${ORCH_RELEASE:?the variable is not set}"
          if [ -n "$GH_TOKEN" ]; then
            # Only GitHub's API serves the files of a private release.
            release=${ORCH_RELEASE%/} files=$RUNNER_TEMP/orch
            gh release download "${release##*/}" --repo "${release%/releases/download/*}" --dir "$files" \
              --pattern install.sh --pattern SHA256SUMS --pattern 'orch-client-linux-*'
            sh "$files/install.sh" "$files"
          else
            curl -fsSL "$ORCH_RELEASE/install.sh" | sh
          fi
          echo "$HOME/.local/bin" >>"$GITHUB_PATH"
      - name: Deploy
        env:
          ORCH_TOKEN: ${{ secrets.ORCH_TOKEN }}
        run: |
          : "${ORCH_TOKEN:?the secret is not set}"
          orch stack deploy shop
