# shellcheck shell=bash disable=SC2154,SC2016
# An administrator's steps, and the checks that the parts of the proof share. Sourced by scripts/prove-hosts. debian12 is the manager.

# The ports of the table in docs/reference/networking.md. ESP has no port.
cluster_ports=(2377/tcp 4789/udp 51820/udp 51821/udp)

# both FUNCTION [ARGUMENT…]: calls it for both guests at the same time, with the guest first.
both() {
    local other status=0
    "$1" 12 "${@:2}" &
    other=$!
    "$1" 13 "${@:2}" || status=$?
    wait "$other" && return $status
}

# package_create NAME BINARY|PACKAGE [SUFFIX] [deb|rpm]: puts NAME.deb or NAME.rpm where the guests find it.
# The suffix is added to the binary's version.
package_create() {
    local made=$2
    if [[ $2 != *.deb ]]; then
        made=$(ORCH_PACKAGE_FAST=1 ORCH_PACKAGE_FORMATS=${4:-deb} ORCH_PACKAGE_VERSION=$("$2" --version | sed 's/.* //')${3-} \
            "$root/scripts/package" "$2")
    fi
    cp "$made" "$work/share/$1.${4:-deb}"
}

# The guests have what the package depends on. apt would compute four digests of it, which takes a minute in an emulator.
package_install() { on "$1" dpkg --install "/mnt/share/$2.deb" && on "$1" systemctl is-active orch; }

ufw_setup() {
    local port
    for port in "${cluster_ports[@]}"; do on "$1" ufw allow "$port" || return; done
    on "$1" ufw allow proto esp from any to any && prints '^-P INPUT DROP' on "$1" iptables -S INPUT
}
ufw_reload() { on "$1" ufw reload; }
ufw_close() { on "$1" ufw delete allow "$2"; }
ufw_open() { on "$1" ufw allow "$2"; }

firewalld_setup() {
    on "$1" firewall-offline-cmd "${cluster_ports[@]/#/--add-port=}" && on "$1" firewall-offline-cmd --add-protocol=esp && firewalld_start "$1"
}

# Debian's unit asks firewalld for its state once. In an emulator, that call to D-Bus may time out before firewalld has loaded its rules.
firewalld_start() {
    on "$1" sh -ec 'ufw disable
        mkdir /etc/systemd/system/firewalld.service.d
        printf "[Service]\nExecStartPost=\nExecStartPost=sh -c \"until firewall-cmd --state; do sleep 5; done\"\n" \
            >/etc/systemd/system/firewalld.service.d/slow.conf
        systemctl enable --now firewalld'
}
firewalld_reload() { on "$1" firewall-cmd --reload; }
firewalld_close() { on "$1" firewall-cmd --remove-port="$2"; }
firewalld_open() { on "$1" firewall-cmd --add-port="$2"; }

swarm_init() { on 12 orch swarm init --advertise-addr 10.213.0.12; }
# On a busy machine, the first handshake of two emulated hosts may take longer than a node waits.
swarm_join() { eventually 120 on 13 orch swarm join --token "$(on 12 orch swarm join-token -q worker)" 10.213.0.12:2377; }
nodes_ready() { [ "$(on 12 orch node ls --format '{{.Status}}' | grep -c Ready)" = "$1" ]; }

# The image serves pages that act inside the container. The client asks for them, which costs an emulator less than an exec.
image_archive() {
    local tree=$work/image
    mkdir -p "$tree"/{bin,usr,www/cgi-bin}
    cp /bin/busybox "$tree/bin/"
    ln -sf busybox "$tree/bin/sh"
    ln -sfn usr/lib "$tree/lib"
    ln -sfn usr/lib64 "$tree/lib64"
    echo hello >"$tree/www/index.html"
    page() { printf '#!/bin/sh\necho\n%s 2>&1\n' "$2" | install /dev/stdin "$tree/www/cgi-bin/$1"; }
    page fetch 'busybox timeout 10 busybox wget -q -O - "http://$QUERY_STRING/"'
    page profile 'busybox cat /proc/self/attr/current'
    page append '{ echo "$QUERY_STRING" >>/www/uploads/log && echo hello; }'
    page api '/usr/bin/curl -sS --unix-socket /var/run/docker.sock http://orch/services'
    tar -C "$tree" -c .
}

image_import() { image_archive | on_with_input 12 orch import - web:1; }

start_swarm() {
    require "debian12 starts a swarm" swarm_init && require "debian13 joins it" swarm_join && require "an image is imported" image_import
}

stack_deploy() { on_with_input 12 orch stack deploy -c - shop <"${1:-$root/tests/hosts/stack.yml}"; }

containers() { on 12 orch ps -q --no-trunc | sort && on 13 orch ps -q --no-trunc | sort; }

# ask NODE TASK'S-NODE [PATH]
ask() { client curl -fsS --max-time "$((15 * ${ORCH_SLOW:-1}))" "http://10.213.0.$1:80$2/${3-}"; }

ports_answer() {
    local node task
    for node in 12 13; do
        for task in 12 13; do prints hello ask $node $task || { echo "debian$node does not answer for the task on debian$task"; return 1; }; done
    done
}

tasks_talk() { prints hello ask 12 12 'cgi-bin/fetch?east' && prints hello ask 13 13 'cgi-bin/fetch?west'; }

reaches_outside() { prints outside ask "$1" "$1" "cgi-bin/fetch?$outside"; }

claim_traffic() { # WHEN [SECONDS]
    claim "$1, both ports answer on both nodes" eventually "${2:-60}" ports_answer
    claim "$1, the tasks talk across the encrypted network" eventually 60 tasks_talk
    claim "$1, containers reach a server outside" eventually 30 both reaches_outside
}

no_request_fails() { while_asking "ask $1 $2" "${@:3}"; } # NODE TASK'S-NODE COMMAND…

# while_asking 'REQUEST' COMMAND…: a client makes the request five times a second while the command runs, and none may fail.
while_asking() {
    local request asking status=0
    read -ra request <<<"$1"
    touch "$work/asking"
    while [ -e "$work/asking" ]; do
        "${request[@]}" || echo failed
        sleep 0.2
    done >"$work/answers" 2>&1 &
    asking=$!
    "${@:2}" || status=$?
    rm "$work/asking"
    wait "$asking"
    sort "$work/answers" | uniq -c
    [ $status = 0 ] && [ "$(sort -u "$work/answers")" = hello ]
}

# keeps FUNCTION COMMAND…: the function prints the same before and after the command.
keeps() {
    local before
    before=$("$1") && [ -n "$before" ] && "${@:2}" && diff <(echo "$before") <("$1")
}
