# shellcheck shell=bash disable=SC2154,SC2016
# The parts "providers" and "relay". Sourced by tests/private-network/prove.

part_providers() {
    start_lab --nat host2 --mtu host3=1280
    encrypt_for host2 && require "the stack is deployed" deploy || return 0
    prove_private
    claim "the encryption is switched off" orch swarm update --encrypt=false
    claim "then a capture holds the request and the response" captures '[1-9][0-9]*' fetches host1 host3
    claim "host2 cannot join as a manager, and the cluster goes on without it" refuses_manager_behind_nat
}

part_relay() {
    start_lab --nat host2,host3
    encrypt_for host2 host3 && require "the stack is deployed" deploy || return 0
    prove_private
    claim "host3 is removed, and its tasks are cut off" removes_host3
}

refuses_manager_behind_nat() {
    local token manager refusal
    token=$(orch swarm join-token --quiet manager) && manager=$(orch node inspect --format '{{.ManagerStatus.Addr}}' self) &&
        orch_on host2 swarm leave && ! refusal=$(orch_on host2 swarm join --token "$token" "$manager" 2>&1) &&
        prints 'behind NAT' echo "$refusal" &&
        prints '^inactive$' orch_on host2 info --format '{{.Swarm.LocalNodeState}}' &&
        eventually 30 prints '^1$' eval 'orch node ls --quiet --filter role=manager | wc -l'
}

encrypt_for() { # HOST-BEHIND-NAT…
    local host
    for host; do require "$host finds that it is behind NAT" eventually 60 prints "$host .*BehindNat" orch node ls || return; done
    require "the encryption is switched on" orch swarm update --encrypt &&
        require "no node has a condition" eventually 60 not prints CONDITIONS orch node ls
}

prove_private() {
    show node inspect --pretty host2 | sed '/^Platform/,$d'
    claim "all tasks reach each other, also with large responses" eventually 30 all_fetch
    claim "the published port and the route of each node lead to all nodes" eventually 30 all_serve
    claim "a capture of all that holds no byte of a request or a response" captures 0 eval 'all_fetch && all_serve'
    claim "exec reaches a task behind NAT" prints host2 orch exec "$(client_on host2)" cat /tmp/index.html
    claim "logs come from behind NAT" prints '@host2 .*up' orch service logs site_client
    claim "a volume moves to host2" moves_notes host1 host2
    claim "it moves on to host3, with its data" moves_notes host2 host3
    claim "an image that host2 pushes runs on all nodes" runs_pushed_image
    claim "the promotion of host2 is refused" prints 'behind NAT' eval '! orch node promote host2 2>&1'
    claim "the keys are rotated" orch swarm update --encrypt-rotate
    claim "all tasks reach each other with the new keys" all_fetch
    claim "the daemon of host2 is killed and starts again" lab restart host2 --kill
    claim "all tasks reach each other after that" all_fetch
}

address_on() { orch_on "$1" inspect --format '{{.NetworkSettings.Networks.site_default.IPAddress}}' "$(client_on "$1")"; }

fetches() { # FROM TO
    prints "secret-response $2" orch_on "$1" exec "$(client_on "$1")" sh -ec \
        'timeout 5 wget -qO- "http://$0/?secret-request"; [ "$(timeout 10 wget -qO- "http://$0/large" | wc -c)" = 300000 ]' "$(address_on "$2")"
}

all_fetch() {
    local from to
    for from in host{1..3}; do
        for to in host{1..3}; do [ "$from" = "$to" ] || fetches "$from" "$to" || { echo "$from does not reach $to"; return 1; }; done
    done
}

# The client is on the host itself, so only the nodes' own packets pass the switch.
all_serve() {
    local host port
    for host in host{1..3}; do
        for port in 8081 80; do
            lab exec "$host" -- curl -fsS --max-time 5 -H 'Host: web.test' -H 'Connection: close' \
                "http://127.0.0.1:$port/?secret-request-[1-30]" | sort -u | grep -c secret-response | grep -x 3 || return
        done
    done
}

# captures COUNT COMMAND…: the capture during the command has datagrams, and the number of its lines with a marker matches the pattern.
captures() {
    local capture status=0
    rm -f "$work"/capture*
    lab exec switch -- sh -c 'tcpdump -i any -Z root --immediate-mode -U -w "$0" 2>"$0.log" &
        while [ -e "$0.log" ] || [ ! -e "$0" ]; do sleep 0.1; done; kill $!; wait' "$work/capture" &
    capture=$!
    eventually 10 grep -q listening "$work/capture.log" && "${@:2}" && sleep 1 || status=$?
    touch "$work/capture"
    rm -f "$work/capture.log"
    wait $capture
    [ $status = 0 ] && [ "$(tcpdump -nr - udp <"$work/capture" | wc -l)" -gt 10 ] &&
        prints "^$1\$" eval 'grep -ac -e secret-request -e secret-response "$work/capture" || true'
}

moves_notes() { # FROM TO
    orch service update --constraint-rm "node.hostname == $1" --constraint-add "node.hostname == $2" site_notes &&
        eventually 30 prints "was on .*$1 $2" orch service logs site_notes
}

runs_pushed_image() {
    orch registry enable --copies 1 && orch_on host2 commit "$(client_on host2)" host2:5000/pushed:1 &&
        eventually 30 orch_on host2 push host2:5000/pushed:1 &&
        orch service create --name pushed --mode global --init --entrypoint sleep host2:5000/pushed:1 1d
}

removes_host3() {
    local address
    address=$(address_on host1)
    orch node rm --force host3 && eventually 10 not orch_on host3 exec "$(client_on host3)" ping -c 1 -W 1 "$address" && fetches host1 host2
}
