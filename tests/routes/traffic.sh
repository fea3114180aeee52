# shellcheck shell=bash
# Sourced by prove: the part "traffic". The service web is updated and drained. The service steady stays on host1.

deploy_servers() {
    cp "${root:?}/tests/routes/echo_server.py" "${work:?}/"
    cat >"$work/stack.yml" <<END
x-server: &server
  image: busybox:latest
  command: [/host/usr/bin/python3, /echo_server.py]
  environment: {PYTHONHOME: /host/usr, LD_LIBRARY_PATH: /host/usr/lib/$(uname -m)-linux-gnu}
  volumes: [/usr:/host/usr:ro, /lib:/lib:ro, /lib64:/lib64:ro, $work/echo_server.py:/echo_server.py:ro]
services:
  web:
    <<: *server
    deploy: {replicas: 2, update_config: {parallelism: 2, monitor: 1ms}}
    x-orch: {routes: [{host: "*.web.test", port: 8000}, {host: "*.web.test", path: /Echo, port: 9000}]}
  steady:
    <<: *server
    deploy: {placement: {constraints: [node.hostname == host1]}}
    x-orch: {routes: [{host: "*.steady.test", port: 8000}, {host: "*.steady.test", path: /Echo, port: 9000}]}
END
    orch stack deploy --quiet -c "$work/stack.yml" proof >/dev/null
    until_true orch route ca >"$work/root.pem"
}

responds() { outside curl -fsS --max-time 5 --cacert "$work/root.pem" -o /dev/null "https://$1/"; }
has_no_task() { [ -z "$(orch node ps --quiet --filter desired-state=running "$1")" ] && [ -z "$(lab exec "$1" -- orch ps --quiet)" ]; }
# shellcheck disable=SC2016 # a variable of awk
proxy_pids() { lab exec "$1" -- busybox ps -o pid,args | awk '/ proxy --dir / {print $1}' | paste -sd ' '; }
has_new_proxy() { [ "$(proxy_pids "$1")" != "$2" ]; } # HOST FORMER-PID

start_clients() {
    local host
    echo 'function delay() return 10 end' >"$work/pause.lua"
    for host in "${hosts[@]:?}"; do
        until_true responds "$host.web.test"
        until_true responds "$host.steady.test"
        # shellcheck disable=SC2016 # variables of the inner shell
        outside sh -c 'echo $$ >>"$0/clients"; exec wrk -t1 -c4 -d24h --timeout 30s -s "$0/pause.lua" "$1"' "$work" "https://$host.web.test/" \
            >"$work/wrk.$host" &
    done
    # shellcheck disable=SC2016
    outside sh -c 'echo $$ >>"$0/clients"; exec /usr/bin/python3 "$@"' "$work" "$root/tests/routes/echo_client.py" "$work/root.pem" \
        host2.web.test host2.steady.test >"$work/streams" &
    until_true grep -q ready "$work/streams"
}

check_clients() {
    # shellcheck disable=SC2046 # one word for each process
    outside sh -c 'kill -INT "$@"' - $(cat "$work/clients")
    wait
    awk '/requests in/ {all += $1} /Non-2xx/ {bad += $NF} /Socket errors/ {bad += $4 + $6 + $8 + $10}
        END {print "wrk: " bad + 0 " of " all " requests failed"; exit bad > 0 || all == 0}' "$work"/wrk.* || echo wrk >>"$work/failed"
    grep -v ready "$work/streams"
    [ "$(grep -c ': 0 of' "$work/streams")" = 4 ] && [ "$(grep -c 'steady.*, in 1 stream' "$work/streams")" = 2 ] && [ ! -e "$work/failed" ]
}

part_traffic() {
    local n host former
    deploy_servers
    start_clients
    for n in $(seq "${ROUNDS:-100}"); do orch service update --quiet --env-add "ROUND=$n" proof_web >/dev/null; done
    echo "$n updates"

    host=$(orch service ps --filter desired-state=running --format '{{.Node}}' proof_web | grep -vx -m 1 host1)
    orch node update --availability drain "$host" >/dev/null
    until_true has_no_task "$host"
    orch node update --availability active "$host" >/dev/null
    echo "a drain of $host"

    lab restart "${hosts[@]}" >/dev/null
    until_true are_nodes_ready
    lab restart --kill "${hosts[@]}" >/dev/null
    until_true are_nodes_ready
    echo "all daemons restarted one by one, then killed at once"

    cp "$work/program/orch" "$work/orch.new"
    mv "$work/orch.new" "$work/program/orch"
    for host in "${hosts[@]}"; do
        former=$(proxy_pids "$host")
        lab restart "$host" >/dev/null
        until_true has_new_proxy "$host" "$former"
        until_true are_nodes_ready
    done
    orch service update --quiet --env-add ROUND=last proof_web >/dev/null
    echo "an upgrade of all daemons and proxies, and one more update"
    check_clients
}
