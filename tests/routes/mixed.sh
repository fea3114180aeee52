# shellcheck shell=bash
# Sourced by prove: the part "mixed". The lab begins with the former release. host1 is its manager, and host3 is upgraded last.

upgrade_host() { "${program:?}" lab restart --root "${work:?}" --name "routes$$" "$1" >/dev/null && until_true are_nodes_ready; }
serves() { outside curl -fsS --max-time 10 --connect-to "::$(address "$1"):" http://shop.example/; }

create_routed_service() {
    orch service create --quiet --name web --init --replicas 2 --constraint node.hostname==host3 --update-order start-first \
        --update-monitor 1ms --label orch.routes=http://shop.example --label orch.routes.port=3000 \
        busybox:latest sh -c 'mkdir /www; echo hello >/www/index.html; exec httpd -f -p 3000 -h /www' >/dev/null
}

part_mixed() {
    local n
    create_routed_service
    echo "the former manager keeps the labels of a route as plain ones"
    upgrade_host host1
    upgrade_host host2
    until_true serves host1 >/dev/null
    until_true serves host2 >/dev/null
    echo "the upgraded nodes serve the route; its tasks run on the former release:"
    "$program" -H "${sockets[host1]:?}" route ls

    touch "$work/asking"
    while [ -e "$work/asking" ]; do serves host1 && serves host2 || echo failed; done >"$work/responses" 2>&1 &
    for n in 1 2 3 4 5; do orch service update --quiet --env-add "ROUND=$n" web >/dev/null; done
    upgrade_host host3
    until_true serves host3 >/dev/null
    rm "$work/asking"
    wait $!
    echo "responses through five updates and the upgrade of host3:"
    sort "$work/responses" | uniq -c
    [ "$(sort -u "$work/responses")" = hello ]
}
