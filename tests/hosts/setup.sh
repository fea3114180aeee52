# shellcheck shell=bash disable=SC2154,SC2016
# The part "setup": a new user's first day, from a laptop in the guests' network. Sourced by scripts/prove-hosts.
# debian12 and debian14 have ufw, and debian13 has firewalld. Only ssh is open. Pebble stands in for Let's Encrypt.
# The laptop's commands and their output are also appended to the file that ORCH_TRANSCRIPT names.

servers=(root@10.213.0.12 root@10.213.0.13 root@10.213.0.14)

part_setup() {
    need_packages pebble openssh-client openssl
    prove_one_server
    guests_remove
    prove_three_servers
}

# The quick start as a user with sudo, on a laptop whose docker has a context of its own. --client names the client of the quick start's
# build, which finds the servers' program by itself.
part_quickstart() {
    need_packages pebble openssh-client openssl
    lan_create
    require "an empty server accepts ssh" first_day_prepare 12 || return 0
    require "it has a user with sudo" on 12 sh -ec 'useradd -m -s /bin/bash admin; usermod -p "*" admin; cp -r .ssh ~admin
        chown -R admin ~admin; echo "admin ALL=(ALL) NOPASSWD:ALL" >/etc/sudoers.d/admin' || return 0
    laptop sh -c 'mkdir ~/.docker && echo "{\"currentContext\": \"desktop-linux\"}" >~/.docker/config.json'
    laptop_release=
    prove_first_day admin@10.213.0.12
    claim "docker keeps its context" prints desktop-linux cat "$work/laptop/.docker/config.json"
}

prove_one_server() {
    lan_create
    require "an empty server accepts ssh" first_day_prepare 12 || return 0
    claim "without a terminal, setup shows its plan and changes nothing" refuses_without_terminal
    prove_first_day "${servers[0]}" || return 0
    require "two more empty servers accept ssh" servers_prepare 13 14 || return 0
    claim "setup is killed during the upload" setup_killed after 'installing orch' "${servers[@]:1}"
    claim "setup and dpkg are killed while the package is unpacked" setup_killed kills_dpkg 14 "${servers[@]:1}"
    claim "setup is killed while the ports are opened" setup_killed adds_rule 14 "${servers[@]:1}"
    claim "setup is killed after the first join" setup_killed after 'is ready as' "${servers[@]:1}"
    require "the same command completes the cluster" laptop orch setup --yes --name debian12 "${servers[@]:1}" || return 0
    prove_three_managers
}

prove_three_servers() {
    lan_create
    require "three empty servers accept ssh" first_day_prepare 12 13 14 || return 0
    prove_first_day "${servers[@]}" || return 0
    prove_three_managers
}

prove_first_day() { # SERVER…
    local setup=(orch setup --yes --acme-directory https://10.213.0.1:14000/dir --acme-ca pebble.pem "$@")
    require "setup makes a cluster of $# with its context" laptop "${setup[@]}" &&
        require "an application with a Dockerfile is deployed" laptop orch stack deploy -c stack.yml shop || return
    claim "curl verifies its certificate" prints hello laptop curl -fsS --retry 30 --retry-delay 5 --retry-all-errors https://shop.example/
    claim "a repeat changes nothing" prints '^Nothing to change' laptop "${setup[@]}"
}

prove_three_managers() {
    local guest
    claim "all three nodes are managers" prints '^3$' laptop orch info --format '{{.Swarm.Managers}}'
    claim "the application runs on all" laptop orch service scale shop_web=3
    for guest in 12 13 14; do
        claim "debian$guest serves it" eventually 60 prints hello laptop curl -fsS --connect-to "::10.213.0.$guest:" https://shop.example/
        claim "debian$guest accepts a new ssh login" laptop ssh "root@10.213.0.$guest" true
        claim "debian$guest admits only nodes to the cluster port" not client timeout 3 bash -c ": >/dev/tcp/10.213.0.$guest/2377"
    done
    claim "firewalld has kept the operator's runtime rule" on 13 firewall-cmd --query-port=8099/tcp
    claim "firewalld is reloaded" firewalld_reload 13
    claim "a repeat changes nothing after that" prints '^Nothing to change' laptop orch setup "${servers[@]}"
}

laptop() {
    local transcript=${ORCH_TRANSCRIPT:-/dev/null}
    echo "\$ $*" >>"$transcript"
    client env -i -C "$work/laptop/shop" "HOME=$work/laptop" "PATH=$work/laptop/bin:/usr/bin" "DOTNET_ROOT=$dotnet_root" \
        "ORCH_RELEASE=${laptop_release-$work/release}" "$@" 2>&1 </dev/null | tee -a "$transcript"
}

first_day_prepare() { laptop_create && pebble_start && servers_prepare "$@"; }

# ssh does not look for its settings in $HOME.
laptop_create() {
    local home=$work/laptop
    mkdir -p "$home"/{bin,shop} "$work/release"
    ln -s "${client:-$binary}" "$home/bin/orch"
    printf '#!/bin/sh\nexec /usr/bin/ssh -F %s "$@"\n' "$home/ssh_config" | install /dev/stdin "$home/bin/ssh"
    printf 'IdentityFile %s\nUserKnownHostsFile %s\nStrictHostKeyChecking accept-new\nLogLevel ERROR\n' "$home/key" "$home/known_hosts" \
        >"$home/ssh_config"
    printf 'resolve = shop.example:443:10.213.0.12\ncacert = %s\n' "$home/root.pem" >"$home/.curlrc"
    ssh-keygen -q -t ed25519 -N '' -f "$home/key"
    cp /bin/busybox "$home/shop"
    echo hello >"$home/shop/index.html"
    printf '%s\n' 'FROM scratch' 'COPY busybox index.html /' 'CMD ["/busybox", "httpd", "-f", "-p", "8000"]' >"$home/shop/Dockerfile"
    printf '%s\n' 'services:' '  web:' '    build: .' '    x-orch: {routes: [shop.example]}' >"$home/shop/stack.yml"
    cp "$(ORCH_PACKAGE_FAST=1 ORCH_PACKAGE_FORMATS=deb "$root/scripts/package" "$binary")" "$work/release"
    (cd "$work/release" && sha256sum -- *.deb >SHA256SUMS)
}

pebble_start() {
    local certificate=$work/laptop/shop/pebble.pem
    openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 1 -subj /CN=pebble -addext subjectAltName=IP:10.213.0.1 \
        -keyout "$work/pebble.key" -out "$certificate" || return
    jq -n --arg certificate "$certificate" --arg privateKey "$work/pebble.key" '{pebble: {$certificate, $privateKey, httpPort: 80,
        listenAddress: "10.213.0.1:14000", managementListenAddress: "10.213.0.1:15000"}}' >"$work/pebble.json"
    client setsid -f pebble-challtestsrv -dns01 127.0.0.1:8053 -management 127.0.0.1:8055 -http01= -https01= -tlsalpn01= \
        -defaultIPv6= -defaultIPv4 10.213.0.12 </dev/null >/dev/null 2>&1
    client setsid -f env -i PEBBLE_VA_NOSLEEP=1 /usr/bin/pebble -config "$work/pebble.json" -dnsserver 127.0.0.1:8053 \
        </dev/null >"$work/pebble.log" 2>&1
    eventually 30 client curl -fsS --noproxy '*' --cacert "$certificate" -o "$work/laptop/root.pem" https://10.213.0.1:15000/roots/0
}

servers_prepare() { # N…
    local guest
    for guest in "$@"; do
        guests_start "$guest" || return
        on_with_input "$guest" sh -ec 'mkdir -p -m 700 .ssh; cat >.ssh/authorized_keys; ufw allow 22/tcp; systemctl enable --now ssh' \
            <"$work/laptop/key.pub" || return
        [ "$guest" != 13 ] || { firewalld_start 13 && on 13 firewall-cmd --add-port=8099/tcp; } || return
    done
}

refuses_without_terminal() {
    local output
    ! output=$(laptop orch setup "${servers[0]}") && grep 'install orch_' <<<"$output" && grep -- --yes <<<"$output" && has_no_orch 12
}

# setup_killed FUNCTION ARGUMENT SERVER…: kills the client and its ssh programs when the function returns.
setup_killed() {
    local running status=0
    rm -f "$work/setup.pid"
    laptop setsid -w sh -c 'echo $$ >"$0"; exec orch setup --yes --name debian12 "$@"' "$work/setup.pid" "${@:3}" >"$work/setup.log" &
    running=$!
    "$1" "$2" && kill -KILL -- "-$(<"$work/setup.pid")" || status=$?
    wait "$running"
    cat "$work/setup.log"
    return $status
}

after() { # PATTERN
    until grep -q "$1" "$work/setup.log"; do
        [ ! -s "$work/setup.pid" ] || [ -d "/proc/$(<"$work/setup.pid")" ] || return 1
        sleep 0.1
    done
}

adds_rule() { ORCH_COMMAND_SECONDS=900 on "$1" sh -c 'until grep -q 2377 /etc/ufw/user.rules; do sleep 0.5; done'; }

kills_dpkg() { on "$1" timeout 500 sh -c 'until [ -e /usr/bin/orch.dpkg-new ]; do sleep 0.1; done; kill -KILL $(pidof dpkg)'; }
