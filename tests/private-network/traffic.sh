# shellcheck shell=bash disable=SC2154,SC2016
# The parts "traffic" and "traffic6". Sourced by tests/private-network/prove.

part_traffic() {
    start_lab --nat host2 --mtu host3=1280
    encrypt_for host2 || return 0
    prove_traffic 192.168.200.11 '^[0-9.]+$'
    claim "host2 is drained, as it needs the encryption" drains host2
    under_load web "the encryption is switched off" orch swarm update --encrypt=false
    under_load web "the encryption is switched on" orch swarm update --encrypt
}

part_traffic6() {
    start_lab --ipv6 only
    encrypt_for || return 0
    IPV6=true prove_traffic '[2001:db8:1::11]' :
}

prove_traffic() { # HOST1'S-ADDRESS PATTERN-OF-THE-VIRTUAL-ADDRESS
    entry=$1 family=$2
    require "the stack is deployed" deploy || return 0
    require "all nodes serve" eventually 60 all_serve || return 0
    under_load web "web is updated" orch service update --force site_web
    under_load web "web is scaled to 6 and back" eval 'orch service scale site_web=6 && orch service scale site_web=3'
    under_load web "keys are rotated three times" eval 'rotate && rotate && rotate'
    under_load steady "host3 is cut off, and keys are rotated without it" eval 'lab cut host3 && has_status Down && rotate'
    under_load web "host3 is down" sleep 3
    under_load web "host3 comes back" eval 'lab heal && has_status Ready && eventually 60 fetches host1 host3'
}

rotate() { orch swarm update --encrypt-rotate; }

has_status() { eventually 120 prints "^host3 $1" orch node ls --format '{{.Hostname}} {{.Status}}'; }

drains() {
    orch node update --availability drain "$1" && eventually 120 not prints . orch_on "$1" ps --quiet &&
        eventually 60 prints 3/3 orch service ls --filter name=site_web
}

virtual_address() { # SERVICE
    orch exec "$(client_on host1)" nslookup "$1." | sed -n '/^Name:/,$s/^Address: //p' | grep -E -m 1 "$family" | sed 's/.*:.*/[&]/'
}

# load NAME URL HOST-HEADER PLACE…: runs wrk until the file "over" exists. Each request has a connection of its own.
load() {
    echo 'function delay() return 20 end' >"$work/delay.lua"
    lab exec "${@:4}" sh -c 'wrk -t 1 -c 4 -d 1h --timeout 5s -s "$0/delay.lua" -H "Host: $2" -H "Connection: close" "$1" &
        touch "$0/began-$3"; while [ ! -e "$0/over" ]; do sleep 0.1; done; kill -INT $!; wait' "$work" "$2" "$3" "$1" >"$work/$1.wrk" 2>&1
}

under_load() { # SERVICE SENTENCE COMMAND…
    local path namespace port=8081 clients=()
    [ "$1" = web ] || port=8082
    rm -f "$work"/{over,began-*}
    namespace=$(orch inspect --format '{{.NetworkSettings.SandboxKey}}' "$(client_on host1)")
    load address "http://$(virtual_address "$1")/" "$1" host1 -- nsenter "--net=$namespace" &
    clients+=($!)
    load mesh "http://$entry:$port/" "$1" switch -- &
    clients+=($!)
    load proxy "http://$entry/" "$1.test" switch -- &
    clients+=($!)
    eventually 60 ls "$work"/began-{address,mesh,proxy} >/dev/null && sleep 1
    claim "$2" "${@:3}"
    sleep 2
    touch "$work/over"
    wait "${clients[@]}"
    for path in address mesh proxy; do
        claim "  $path of $1: none of $(awk '/requests in/ { print $1 }' "$work/$path.wrk") requests has failed" has_no_error "$path"
    done
}

has_no_error() { prints '^ +[1-9][0-9]+ requests in' cat "$work/$1.wrk" && ! grep -qE 'Socket errors|Non-2xx' "$work/$1.wrk"; }
