# shellcheck shell=bash disable=SC2154,SC2016
# The part "routes": the proxy beside the daemon's unit, behind a firewall that the operator has not opened. Sourced by scripts/prove-hosts.

part_routes() {
    guests_start 12 13
    package_create first "$binary" '~1'
    package_create later "$binary" '~2'
    require "ufw allows only the cluster's ports" both ufw_setup || return 0
    require "the package installs" both package_install first || return 0
    start_swarm || return 0
    require "a stack with a route and its task on debian13 is deployed" deploy_route || return 0
    claim "both nodes serve it with a certificate of the cluster's CA" eventually 60 both serves_route
    claim "both redirect HTTP to HTTPS" both redirects_route
    claim "both serve it by IPv6" both serves_route_by_ipv6
    claim "the proxies have no privileges" both proxy_is_unprivileged
    claim "ufw is reloaded" both ufw_reload
    claim "both serve it after that reload" eventually 60 both serves_route
    claim "the daemons restart, the proxies stay, and no request fails" \
        keeps proxies no_route_fails replaces_daemons on systemctl restart orch
    claim "a killed proxy is replaced" replaces_killed_proxy 12
    claim "a later package replaces the proxies, and no request fails" no_route_fails replaces_proxies
    claim "the daemons stop" both on systemctl stop orch
    claim "both serve it without their daemons" both serves_route
    require "both guests reboot" guests_reboot 12 13 || return 0
    claim "both serve it after the reboot" eventually 240 both serves_route
    claim "node ls shows no conditions" eventually 60 no_conditions
    claim "the stack is removed" on 12 orch stack rm shop
    claim "the proxies end" eventually 60 not prints . proxies
}

deploy_route() {
    stack_deploy /dev/stdin <<'END' && on 12 orch route ca >"$work/route-ca.pem"
services:
  web:
    image: web:1
    command: [busybox, httpd, -f, -p, "80", -h, /www]
    stop_signal: KILL
    x-orch: {routes: [shop.test]}
    deploy:
      placement: {constraints: [node.hostname == debian13]}
END
}

ask_route() { # NODE [SCHEME [OPTION…]]
    client curl -fsS --max-time "$((15 * ${ORCH_SLOW:-1}))" --cacert "$work/route-ca.pem" --connect-to "::10.213.0.$1:" "${@:3}" \
        "${2:-https}://shop.test/"
}

serves_route() { prints hello ask_route "$1"; }

redirects_route() { prints '^301 https://shop.test/$' ask_route "$1" http --write-out '%{http_code} %{redirect_url}\n'; }

serves_route_by_ipv6() {
    prints hello on_with_input "$1" curl -fsS --cacert /dev/stdin --connect-to '::[::1]:' https://shop.test/ <"$work/route-ca.pem"
}

proxy_pid() { on "$1" sh -c 'grep -lsz "^/var/lib/orch/proxy$" /proc/[0-9]*/cmdline | cut -d / -f 3'; }

proxies() { proxy_pid 12 && proxy_pid 13; }

proxy_is_unprivileged() {
    local status
    status=$(on "$1" cat "/proc/$(proxy_pid "$1")/status") &&
        [ "$(grep -cP '^(Uid:(\t65534){4}|CapEff:\t0{16}|NoNewPrivs:\t1)$' <<<"$status")" = 3 ]
}

has_other_proxy() { # NODE PID: one proxy runs, and it is not this one
    local now
    now=$(proxy_pid "$1") && [[ $now =~ ^[0-9]+$ && $now != "$2" ]]
}

replaces_killed_proxy() {
    local before
    before=$(proxy_pid "$1") && on "$1" kill -KILL "$before" && eventually 60 has_other_proxy "$1" "$before" &&
        eventually 30 serves_route "$1"
}

replaces_proxies() {
    local west east
    west=$(proxy_pid 12) && east=$(proxy_pid 13) && both package_install later &&
        eventually 90 has_other_proxy 12 "$west" && eventually 90 has_other_proxy 13 "$east"
}

no_route_fails() { while_asking "ask_route 12" "$@"; }
