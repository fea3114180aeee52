# A workflow for GitHub Actions that deploys compose.yml and compose.orch.yml at every push to main. Copy it to .github/workflows.
# Images with "build" are built by the cluster, so the workflow needs neither Docker nor a registry.
#
# Create a user that may deploy only this stack, and open port 2378 of the managers (docs/reference/users.md):
#
#     orch user create ci --role deployer --stack shop --address orch.shop.example
#
# In the repository's settings, save the printed token as the secret ORCH_TOKEN, and the URL of your release of the client
# (docs/reference/releases.md) as the variable ORCH_RELEASE. The token names the managers and their key, so no context has to be imported.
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
      - name: Install the client
        shell: bash # with pipefail
        env:
          ORCH_RELEASE: ${{ vars.ORCH_RELEASE }}
        run: |
          curl -fsSL "${ORCH_RELEASE:?the variable is not set}/install.sh" | sh
          echo "$HOME/.local/bin" >>"$GITHUB_PATH"
      - name: Deploy
        env:
          ORCH_TOKEN: ${{ secrets.ORCH_TOKEN }}
        run: |
          : "${ORCH_TOKEN:?the secret is not set}"
          orch stack deploy shop
