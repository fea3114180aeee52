# shellcheck shell=bash
# Sourced by prove: a lab of three hosts, each of which runs Debian's Docker beside orch, and of three more with orch alone.
hosts=(host1 host2 host3) successors=(host4 host5 host6)

lab() { "${daemon:?}" lab "$1" --root "${work:?}" --name "${name:?}" "${@:2}"; } # VERB ARGUMENTS…
address() { echo "192.168.200.1${1#host}"; }
socket() { lab env "$1" | grep -o -m 1 "unix://[^\"' ]*" | head -n 1; }
orch() { timeout 900 "${binary:?}" "$@"; }
on() { "$daemon" -H "$(socket "$1")" "${@:2}"; }                                        # HOST ARGUMENTS…
docker_at() { echo "unix://$work/$1/docker.sock"; }
docker() { timeout 300 "$work/debian/usr/bin/docker" -H "$(docker_at "$1")" "${@:2}"; } # HOST ARGUMENTS…

compose() { # HOST ARGUMENTS…
    local program=$work/debian/usr/bin/docker-compose
    [ -e "$program" ] || program=/usr/bin/docker-compose
    DOCKER_HOST=$(docker_at "$1") "$program" "${@:2}"
}

until_true() {
    local end=$((SECONDS + 300))
    until "$@" >/dev/null 2>>"$work/errors"; do
        [ $SECONDS -lt $end ] || { echo "not within five minutes: $*" >&2; return 1; }
        sleep 0.3
    done
}

# The packages are unpacked and not installed, so that nothing starts Docker on this machine. runc has to fit this machine's C library.
unpack_docker() {
    local package
    case ${DEBIAN:-13} in
    12) download_packages bookworm "$work/debian" docker.io containerd tini ;;
    13) download_packages trixie "$work/debian" docker.io docker-cli docker-compose containerd tini ;;
    *) say "DEBIAN is 12 or 13"; return 2 ;;
    esac
    (cd "$work/debian" && apt-get download -qq runc 2>>"$work/errors")
    for package in "$work"/debian/*.deb; do dpkg-deb --extract "$package" "$work/debian"; done
    ln -sf tini-static "$work/debian/usr/bin/docker-init"
}

start_docker() { # HOST
    local folder=$work/$1
    mkdir -p "$folder"
    # Docker 20.10 would write its key to /etc/docker.
    if [ "${DEBIAN-}" = 12 ]; then echo "{\"deprecated-key-path\": \"$folder/key.json\"}"; else echo '{}'; fi >"$folder/daemon.json"
    # containerd would make /opt/containerd. With the variable, Docker asks no registry for an image that it has.
    # shellcheck disable=SC2016 # the arguments of the inner shell
    PATH=$work/debian/usr/bin:$work/debian/usr/sbin:/usr/sbin:$PATH DOCKER_SERVICE_PREFER_OFFLINE_IMAGE=1 lab exec "$1" -- \
        setsid --fork unshare --mount sh -c 'mount -t tmpfs none /opt && exec "$@"' - \
        dockerd --config-file "$folder/daemon.json" --data-root "$folder/docker" --host "$(docker_at "$1")" --bip 172.30.0.1/16 \
        --host unix:///var/run/docker.sock --insecure-registry "${registry:?}" --host tcp://0.0.0.0:2376 --tlsverify \
        --tlscacert "$work/tls/ca.pem" --tlscert "$work/tls/cert.pem" --tlskey "$work/tls/key.pem" \
        </dev/null >"$folder/docker.log" 2>&1
}

# The Swarm has the usual ports, so orch's cluster gets others.
start_hosts() {
    local host token
    export DOCKER_CONFIG=$work/client
    unset DOCKER_HOST DOCKER_CONTEXT DOCKER_CERT_PATH DOCKER_TLS_VERIFY
    unpack_docker
    write_certificates
    lab up $((${#hosts[@]} + ${#successors[@]})) --apart --no-firewall "--daemon-arg=--insecure-registry=$registry" >/dev/null
    ORCH_HOST=$(socket host1)
    export ORCH_HOST
    for host in "${hosts[@]}"; do start_docker "$host"; done
    for host in "${hosts[@]}"; do until_true docker "$host" info; done
    docker host1 swarm init --advertise-addr "$(address host1)" >/dev/null
    token=$(docker host1 swarm join-token --quiet worker)
    for host in host2 host3; do docker "$host" swarm join --token "$token" "$(address host1):2377" >/dev/null; done

    # The image is built on another host than the manager and then removed, so that the cluster gets it only by the import.
    ORCH_HOST=$(socket host3) ORCH=$daemon "${root:?}/examples/images/postgres/make" >/dev/null 2>&1
    on host3 tag busybox:latest site:1
    on host3 save --output "$work/images.tar" demo-postgres:15 site:1
    on host3 rmi demo-postgres:15 site:1 >/dev/null
    on host3 builder prune --all --force >/dev/null
    for host in "${hosts[@]}"; do docker "$host" load --quiet --input "$work/images.tar" >/dev/null; done

    on host1 swarm init --listen-addr 0.0.0.0:2387 --advertise-addr "$(address host1):2387" --data-path-port 4791 >/dev/null
    token=$(on host1 swarm join-token --quiet worker)
    for host in host2 host3; do on "$host" swarm join --listen-addr 0.0.0.0:2387 --token "$token" "$(address host1):2387" >/dev/null; done
}

stop_hosts() {
    local status=$?
    stop_client
    if [ $status != 0 ] && [ -n "${KEEP-}" ]; then
        say "the lab is kept: --root $work --name $name"
        return
    fi
    lab down >/dev/null
    rm -rf "$work"
}
