# The part of make-fixtures that writes the preview pr-17 with the data of shop's backup, and a deployer of previews.
# shellcheck shell=bash disable=SC2154 # the variables of make-fixtures

write_preview() {
    on host1 stack env set pr-17 BRANCH=topic
    on host1 stack deploy --quiet --resolve-image never --expire 7d --data-from shop --compose-file "$here/previews.yml" pr-17
    {
        echo "previews $(on host1 user create previews --role deployer --stack 'pr-*' | grep -om 1 'orchuser-[^ ]*')"
        echo "expiry $(curl -fsS --unix-socket "$hosts/host1/orch.sock" http://orch/orch/stacks |
            jq --exit-status --raw-output '.[] | select(.Name == "pr-17").ExpiresAt')"
    } >>"$out/ids.txt"
}
