# shellcheck shell=bash
# Sourced by prove: the parts that import into a cluster on other hosts. The client runs on its manager, host4.
registry=192.168.200.11:5000
map=(--map host1=host4 --map host2=host5 --map host3=host6)

successor_of() { echo "host$((${1#host} + 3))"; }
there() {
    lab exec host4 -- env "PATH=${work:?}/ssh:$PATH" "ORCH_HOST=$(socket host4)" "DOCKER_CERT_PATH=${DOCKER_CERT_PATH-}" \
        timeout 900 "${binary:?}" "$@"
}
in_background() { lab exec "$1" -- setsid --fork "${@:2}" </dev/null >>"$work/errors" 2>&1; } # HOST COMMAND…
fails_with() { ! "${@:2}" >"$work/failure" 2>&1 && grep -- "$1" "$work/failure"; }            # PATTERN COMMAND…

# One certificate serves all daemons and the client.
write_certificates() {
    local new=(openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -noenc -days 2)
    mkdir "$work/tls"
    "${new[@]}" -subj /CN=authority -keyout "$work/tls/ca-key.pem" -out "$work/tls/ca.pem" 2>>"$work/errors"
    "${new[@]}" -subj /CN=docker -keyout "$work/tls/key.pem" -out "$work/tls/cert.pem" \
        -CA "$work/tls/ca.pem" -CAkey "$work/tls/ca-key.pem" -addext basicConstraints=CA:FALSE \
        -addext "subjectAltName=IP:$(address host1),IP:$(address host2),IP:$(address host3)" 2>>"$work/errors"
}

start_successors() {
    local host token
    on host4 swarm init --advertise-addr "$(address host4)" >/dev/null
    token=$(on host4 swarm join-token --quiet worker)
    for host in host5 host6; do on "$host" swarm join --token "$token" "$(address host4):2377" >/dev/null; done
}

# The script named ssh only keeps the real one away from root's own keys and known hosts.
start_sshd() {
    local host folder=$work/ssh
    mkdir "$folder"
    ssh-keygen -q -t ed25519 -N '' -f "$folder/host"
    ssh-keygen -q -t ed25519 -N '' -f "$folder/user"
    echo "* $(cat "$folder/host.pub")" >"$folder/known"
    printf '#!/bin/sh\nexec /usr/bin/ssh -F none -i %s -o UserKnownHostsFile=%s "$@"\n' "$folder/user" "$folder/known" >"$folder/ssh"
    chmod +x "$folder/ssh"
    printf '%s\n' "HostKey $folder/host" "AuthorizedKeysFile $folder/user.pub" 'StrictModes no' 'PasswordAuthentication no' 'UsePAM yes' \
        "SetEnv PATH=$work/debian/usr/bin:/usr/bin:/bin" >"$folder/sshd_config"
    for host in "${hosts[@]:?}"; do lab exec "$host" -- sh -c "mkdir -p /run/sshd && /usr/sbin/sshd -f '$folder/sshd_config'"; done
}

# The stack blog goes to the successors and back, with a file that is written there. The stack shop stays in the Swarm.
blog_goes_and_returns() { # FROM
    local store specs shop note=$RANDOM
    store=$(swarm_host blog_store.1) specs=$(swarm_specs) shop=$(swarm_container shop_web.1)
    echo "$note" >"$(docker_folder "$store" blog_files-1)/note"
    there swarm import --from "$1" --stack blog "${map[@]}" --yes
    [ "$(on host4 stack ls --format '{{.Name}}')" = blog ]
    [ "$(lab exec switch -- curl -fsS --noproxy '*' "http://$(address host6):8081")" = 'the blog' ]
    [ "$(orch_host blog_store.1 host4)" = "$(successor_of "$store")" ]
    echo there >>"$(orch_folder "$(successor_of "$store")" blog_files-1)/note"
    there swarm import --back --yes
    [ "$(in_swarm blog_store.1 cat /files/note)" = "$note"$'\nthere' ]
    diff <(echo "$specs") <(swarm_specs)
    [ "$(swarm_container shop_web.1)" = "$shop" ]
    rm "$(docker_folder "$store" blog_files-1)/note"
    has_no_helpers
}

part_ssh() {
    start_sshd
    fails_with 'no node takes the place' there swarm import --from "ssh://root@$(address host1)" --stack blog --dry-run
    blog_goes_and_returns "ssh://root@$(address host1)"
}

part_tcp() {
    local host tls=$work/tls
    fails_with DOCKER_CERT_PATH there swarm import --from "tcp://$(address host1):2376" --dry-run
    DOCKER_CERT_PATH=$tls blog_goes_and_returns "tcp://$(address host1):2376"

    there context create old --docker "host=tcp://$(address host1):2376,ca=$tls/ca.pem,cert=$tls/cert.pem,key=$tls/key.pem"
    blog_goes_and_returns old

    for host in "${hosts[@]}"; do
        in_background "$host" socat -t 600 TCP-LISTEN:2375,fork,reuseaddr,backlog=64 "UNIX:$work/$host/docker.sock"
    done
    blog_goes_and_returns "tcp://$(address host1):2375" 2>&1 | tee "$work/plain"
    grep -q 'without TLS' "$work/plain"
}

start_registry() {
    perl -e 'print "ci:", crypt("a password", "\$2b\$04\$" . "e" x 22), "\n"' >"$work/htpasswd"
    cat >"$work/registry.yml" <<END
version: 0.1
log: {level: error, accesslog: {disabled: true}}
storage: {filesystem: {rootdirectory: $work/registry}}
http: {addr: "$registry"}
auth: {htpasswd: {realm: prove, path: $work/htpasswd}}
END
    in_background host1 docker-registry serve "$work/registry.yml"
}

part_registry() {
    local host flags image=$registry/team/wiki:1
    import_flags
    flags+=(--stack wiki "${map[@]}")
    start_registry
    until_true docker host1 login --username ci --password 'a password' "$registry"
    printf 'FROM site:1\nRUN echo the wiki >/index.html\n' |
        DOCKER_BUILDKIT=0 docker host1 build --quiet --tag "$image" - 2>>"$work/errors"
    docker host1 push --quiet "$image"
    for host in host2 host3; do docker "$host" pull --quiet "$image"; done # their daemons pull nothing for a service
    echo "{version: '3.8', services: {web: {image: '$image', command: httpd -f -h /, init: true, volumes: ['pages:/pages'],
        ports: [{target: 80, published: 8083, mode: host}], deploy: {mode: global, endpoint_mode: dnsrr}}}, volumes: {pages: }}" >wiki.yml
    docker host1 stack deploy --with-registry-auth --compose-file wiki.yml wiki
    for host in "${hosts[@]}"; do until_true serves_wiki "$host"; done

    there "${flags[@]}" --dry-run | grep 'give --with-registry-auth'
    there "${flags[@]}" --with-registry-auth --yes | tee "$work/wiki"
    [ "$(grep -c '^Copying image' "$work/wiki")" = 0 ]
    for host in "${successors[@]:?}"; do serves_wiki "$host"; done

    for host in "${successors[@]}"; do lab stop "$host"; done
    fails_with --discard-writes orch -H "$(socket host4)" swarm import --back --yes
    fails_with 'Docker runs the services again' orch -H "$(socket host4)" swarm import --back --discard-writes --yes
    for host in "${hosts[@]}"; do until_true serves_wiki "$host"; done
    for host in "${successors[@]}"; do lab start "$host"; done
    until_true on host4 node ls
    there swarm import --back --yes
    [ -z "$(on host4 stack ls --format '{{.Name}}')" ]
    docker host1 stack rm wiki
}

serves_wiki() { [ "$(lab exec switch -- curl -fsS --noproxy '*' --max-time 3 "http://$(address "$1"):8083")" = 'the wiki' ]; }
