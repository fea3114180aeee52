# The part of make-fixtures in which a deployer of previews creates the preview pr-17, with the data of shop's backup.
# shellcheck shell=bash disable=SC2154 # the variables of make-fixtures

as_user() { lab exec switch -- env "HOME=$work" ORCH_MONITOR=1s "ORCH_TOKEN=$1" timeout 300 "$binary" "${@:2}"; } # TOKEN ARGUMENT…

write_preview() {
    local token
    token=$(on host1 user create previews --role deployer --stack 'pr-*' --grant data-from:shop --grant image:fixture \
        --grant bind-ro:/bin/busybox | grep -om 1 'orchuser-[^ ]*')
    as_user "$token" stack env set pr-17 BRANCH=topic
    as_user "$token" stack deploy --quiet --resolve-image never --expire 7d --data-from shop --compose-file "$here/previews.yml" pr-17
    {
        echo "previews $token"
        echo "expiry $(curl -fsS --unix-socket "$hosts/host1/orch.sock" http://orch/orch/stacks |
            jq --exit-status --raw-output '.[] | select(.Name == "pr-17").ExpiresAt')"
    } >>"$out/ids.txt"
}
