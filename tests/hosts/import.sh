# shellcheck shell=bash disable=SC2154,SC2016
# The part "import": a Swarm with the routing mesh and virtual addresses, which need a kernel with IPVS. Sourced by scripts/prove-hosts.
# tests/acceptance/Import has the other cases, on several hosts.

part_import() {
    guests_start 13
    package_create first "$binary"
    require "Debian's Docker installs" docker_install || return 0
    require "the package installs beside it" package_install 13 first || return 0
    require "a Swarm runs a stack with two ports of the routing mesh" mesh_deploy || return 0
    require "both ports answer, and the tasks reach a virtual address" eventually 120 mesh_answers || return 0
    require "a cluster starts beside the Swarm" \
        on 13 orch swarm init --advertise-addr 10.213.0.13:2387 --listen-addr 0.0.0.0:2387 --data-path-port 4791 || return 0
    claim "the Swarm still answers" mesh_answers
    require "the stack is imported" mesh_import || return 0
    claim "orch answers at both ports" eventually 60 mesh_answers
    claim "Docker runs no container" not prints . on 13 docker ps --quiet
    require "the stack goes back" on 13 orch swarm import --back --yes || return 0
    claim "the Swarm answers at both ports" eventually 120 mesh_answers
    claim "orch runs no container" eventually 60 not prints . on 13 orch ps --quiet
    require "the stack is imported again" mesh_import || return 0
    claim "the import is finished" on 13 orch swarm import --finish --yes
    claim "Docker leaves the Swarm and stops" on 13 sh -ec 'docker swarm leave --force; systemctl stop docker.socket docker'
    claim "orch still answers at both ports" eventually 60 mesh_answers
}

# With the variable, Docker asks no registry for an image that it has.
docker_install() {
    download_packages trixie "$work/share/docker" docker.io docker-cli containerd runc tini &&
        on 13 sh -ec 'mkdir -p /etc/systemd/system/docker.service.d
            printf "[Service]\nEnvironment=DOCKER_SERVICE_PREFER_OFFLINE_IMAGE=1\n" >/etc/systemd/system/docker.service.d/offline.conf
            dpkg --install --force-depends /mnt/share/docker/*.deb
            docker version'
}

# The Swarm chooses the number of the second port: 30000.
mesh_deploy() {
    image_archive | on_with_input 13 docker import - web:1 && on 13 docker swarm init --advertise-addr 10.213.0.13 &&
        on_with_input 13 docker stack deploy --resolve-image never --compose-file - shop <<'END'
version: "3.8"
x-task: &task {image: "web:1", command: [busybox, httpd, -f, -p, "80", -h, /www], stop_signal: KILL}
services:
  front: {<<: *task, ports: ["8080:80"], deploy: {replicas: 2}}
  back: {<<: *task, ports: ["80"], volumes: ["data:/data"]}
volumes:
  data:
END
}

mesh_import() { on 13 orch swarm import --from unix:///var/run/docker.sock --yes; }

mesh_answers() {
    local path
    for path in 8080/ 30000/ '8080/cgi-bin/fetch?back'; do
        prints hello client curl -fsS --max-time "$((15 * ${ORCH_SLOW:-1}))" "http://10.213.0.13:$path" || return
    done
}
