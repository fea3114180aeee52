# A workflow for GitHub Actions that deploys each pull request as a preview, such as https://shop-pr-17.shop.example, and removes it when
# the pull request is closed. Copy it to .github/workflows. docs/guide/previews.md has its changes, and the DNS record that it needs.
#
# Every repository has a pull request 17, so STACK begins with the repository's name, such as shop. If that name has anything but lower-case
# letters, digits and "-", write another prefix there. Create a user that may deploy only this repository's previews, and open port 2378 of
# the managers (docs/guide/ci.md):
#
#     orch user create shop-previews --role deployer --stack 'shop-pr-*' --address orch.shop.example
#
# In the repository's settings, save the printed token as the secret ORCH_PREVIEW_TOKEN, and the URL of your release of the client as the
# variable ORCH_RELEASE. For a release in a private repository, take the step "Install the client" from github-deploy.yml.
#
# Everybody who can push a branch can use the token. A pull request from a fork gets no secret, and so no preview. Do not change the event
# to pull_request_target: that would give a stranger's files to the token.
#
# GitHub starts no workflow for a pull request with a merge conflict. If one is closed in that state, its preview stays until it expires.
#
# Each preview orders a certificate, and Let's Encrypt issues about 50 a week for a domain. Previews can use up those of production, so with
# many pull requests give the route "challenge: wildcard", or set DOMAIN to a name in a separate domain.
name: preview

on:
  pull_request:
    types: [opened, reopened, synchronize, closed]

permissions:
  contents: read

# One run at a time for each pull request, so that the removal comes after the last deploy.
concurrency: preview-${{ github.event.pull_request.number }}

# The number is all that a command gets of the pull request: its title and its branch's name are texts that anybody chooses.
env:
  STACK: ${{ github.event.repository.name }}-pr-${{ github.event.pull_request.number }}
  ORCH_RELEASE: ${{ vars.ORCH_RELEASE }}

defaults:
  run:
    shell: bash # with pipefail

jobs:
  deploy:
    if: >-
      github.event.action != 'closed' && github.event.pull_request.head.repo.full_name == github.repository
      && github.actor != 'dependabot[bot]'
    runs-on: ubuntu-latest
    timeout-minutes: 30
    environment:
      name: preview
      url: ${{ steps.deploy.outputs.url }}
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
          submodules: recursive
          lfs: true
      - name: Install the client
        run: |
          curl -fsSL "${ORCH_RELEASE:?the variable is not set}/install.sh" | sh
          echo "$HOME/.local/bin" >>"$GITHUB_PATH"
      - name: Deploy
        id: deploy
        env:
          ORCH_TOKEN: ${{ secrets.ORCH_PREVIEW_TOKEN }}
          # A preview has none of production's stored variables, so set those of your files here. Only a file with ${DOMAIN} needs this one.
          DOMAIN: ${{ env.STACK }}.shop.example
        run: |
          : "${ORCH_TOKEN:?the secret is not set}"
          # If a service has "env_file: .env", first store its values: orch stack env set --env-file preview.env "$STACK"
          # A preview's data is disposable, so a commit may drop a service or a volume without a question.
          orch stack deploy --expire 7d --prune --force "$STACK" | tee "$RUNNER_TEMP/deploy.log"
          echo "url=$(tail -n 1 "$RUNNER_TEMP/deploy.log" | grep -E '^https?://')" >>"$GITHUB_OUTPUT"

  remove:
    if: >-
      github.event.action == 'closed' && github.event.pull_request.head.repo.full_name == github.repository
      && github.actor != 'dependabot[bot]'
    runs-on: ubuntu-latest
    timeout-minutes: 10
    steps:
      - name: Install the client
        run: |
          curl -fsSL "${ORCH_RELEASE:?the variable is not set}/install.sh" | sh
          echo "$HOME/.local/bin" >>"$GITHUB_PATH"
      - name: Remove the preview with its data, unless it has expired
        env:
          ORCH_TOKEN: ${{ secrets.ORCH_PREVIEW_TOKEN }}
        run: |
          : "${ORCH_TOKEN:?the secret is not set}"
          orch stack rm --volumes --force "$STACK"
