# shellcheck shell=bash disable=SC2154,SC2016
# The part "package": the service under systemd, adding and removing a host through ssh, the package's removal, and the RPM.
# Sourced by scripts/prove-hosts.

part_package() {
    guests_start 12 13
    package_create first "$binary"
    require "ufw allows only the documented ports" both ufw_setup || return 0
    files >"$work/files"
    require "the package installs, and systemd runs the daemon" package_install 12 first || return 0
    claim "members of the group orch may use the socket" prints '^660 orch$' on 12 stat -L -c '%a %G' /run/orch/orch.sock
    claim "the manual page of a command is there" on 12 test -s /usr/share/man/man1/orch-service-create.1.gz
    claim "the manual and the examples are there" on 12 ls /usr/share/doc/orch/{docs/guide/install.md,examples/stacks/hello.yml}
    claim "Docker's socket path leads to orch" prints OK on 12 curl -fsS --unix-socket /var/run/docker.sock http://orch/_ping
    require "a swarm starts" swarm_init && require "an image is imported" image_import || return 0
    require "a service runs" web_create || return 0
    claim "a client gets an answer" eventually 60 prints hello ask 12 12
    claim "the size of its log is limited" logs_are_limited 12
    claim "no request fails during a restart of the daemon" no_request_fails 12 12 on 12 systemctl restart orch
    prove_unit
    prove_node_add
    prove_removal
    prove_rpm
}

web_create() {
    on 12 orch service create --name web --publish 8012:80 --mount source=data,target=/data \
        --constraint node.hostname==debian12 --stop-grace-period 0s web:1 busybox httpd -f -h /www
}

logs_are_limited() { prints '"max-size": "10m"' on "$1" sh -c 'orch inspect $(orch ps -q)'; }

files() {
    on 12 find / -xdev \( -path /tmp -o -path /root -o -path /var/tmp -o -path /var/log -o -path /var/cache -o -path /var/lib/dpkg \
        -o -path /var/lib/apt -o -path /var/lib/systemd \) -prune -o -print | sort
}

manager_containers() { eventually 60 on 12 orch ps -q; }

unit_set() { # SETTING; without one, the unit is the package's again
    on 12 sh -ec 'mkdir -p /run/systemd/system/orch.service.d
        printf "[Service]\n%s\n" "$1" >/run/systemd/system/orch.service.d/proof.conf
        systemctl daemon-reload
        systemctl reset-failed orch
        systemctl restart orch' set "${1-}"
}

restarts() { prints "^$1\$" on 12 systemctl show --property NRestarts --value orch; }

prove_unit() {
    local before
    before=$(manager_containers)
    claim "the watchdog leaves a daemon alone that works" watchdog_waits
    claim "the watchdog restarts a daemon that hangs" watchdog_restarts
    # The containers' parent process would not see the mounts of such a daemon.
    claim "a daemon with its own mounts does not start" not unit_set PrivateTmp=yes
    claim "it says why" prints 'another mount namespace' on 12 journalctl --unit orch --lines 100
    claim "it starts without them" unit_set
    claim "the containers ran on through all that" prints "^$before\$" manager_containers
}

watchdog_waits() { unit_set WatchdogSec=20 && sleep 30 && restarts 0; }

watchdog_restarts() { on 12 kill -STOP "$(daemon_pid 12)" && eventually 90 restarts 1 && eventually 60 on 12 orch info; }

node_add() { on 12 orch node add --ssh-option BatchMode=yes "$@" root@10.213.0.13; }

node_wipe() { on 12 orch node rm --wipe --force root@10.213.0.13; }

# ssh_setup GUEST…: root of debian12 may log in there.
ssh_setup() {
    local guest
    on 12 sh -ec 'mkdir -p -m 700 .ssh; ssh-keygen -q -t ed25519 -N "" -f .ssh/id_ed25519' || return
    for guest; do
        on 12 cat .ssh/id_ed25519.pub | on_with_input "$guest" sh -ec \
            'mkdir -p -m 700 .ssh; cat >.ssh/authorized_keys; ufw allow 22/tcp; systemctl enable --now ssh' || return
    done
}

prove_node_add() {
    require "debian13 accepts ssh" ssh_setup 13 || return 0
    claim "a host with an unknown key is refused" not node_add
    on 13 sed 's/^/10.213.0.13 /' /etc/ssh/ssh_host_ed25519_key.pub | on_with_input 12 tee .ssh/known_hosts >/dev/null
    require "orch node add installs a host and adds it as a manager" node_add --manager --label disk=fast || return 0
    claim "it can be repeated" node_add --manager --label disk=fast
    claim "both nodes are ready" nodes_ready 2
    claim "the label is set" prints '^fast$' on 12 orch node inspect debian13 --format '{{.Spec.Labels.disk}}'
    claim "a service runs on both" on 12 orch service create --name everywhere --mode global --stop-grace-period 0s web:1 busybox sleep 9999
    claim "the size of logs is limited there" logs_are_limited 13
    claim "orch node rm --wipe removes the manager" node_wipe
    claim "nothing of orch is left on it" has_no_orch 13
    require "orch node add adds it as a worker" node_add || return 0
    claim "the added host reboots" guests_reboot 13
    claim "it runs its task again" eventually 120 prints everywhere on 13 orch ps
    claim "orch node rm --wipe removes the worker" node_wipe
    claim "nothing of orch is left on it" has_no_orch 13
}

has_no_orch() {
    on "$1" sh -exc '[ -z "$(command -v orch)" ]
        for path in /var/lib/orch /run/orch /etc/orch /run/docker.sock /sys/fs/cgroup/orch-*; do [ ! -e "$path" ]; [ ! -L "$path" ]; done
        [ "$(ls /sys/class/net | wc -l)" = 2 ]
        [ -z "$(pgrep -x orch)" ]
        [ -z "$(nft list ruleset 2>/dev/null | grep orch)" ]'
}

prove_removal() {
    claim "a removal stops the containers and keeps the data" on 12 sh -exc \
        'dpkg --remove orch; [ -d /var/lib/orch/volumes ]; [ ! -e /run/orch ]; [ -z "$(pgrep -x busybox)" ]'
    claim "the package installs again" package_install 12 first
    claim "a client gets an answer again" eventually 120 prints hello ask 12 12
    claim "a purge is done" on 12 sh -ec 'echo "orch orch/purge-data boolean true" | debconf-set-selections; dpkg --purge orch'
    files >"$work/files.purged"
    claim "it leaves no file" diff "$work/files" "$work/files.purged"
    claim "it leaves no link, rule, process or cgroup" has_no_orch 12
    claim "it leaves no group" not on 12 getent group orch
}

# Debian's rpm knows none of the installed libraries. tests/platforms/packaging/prove checks the dependencies.
rpm_upgrade() { on "$1" rpm -U --nodeps "/mnt/share/$2.rpm" && on "$1" systemctl is-active orch; }

prove_rpm() {
    local before
    package_create first "$binary" '~1' rpm
    package_create later "$binary" '' rpm
    require "the RPM installs, and says what to do next" prints 'orch swarm init' on 12 rpm -i --nodeps /mnt/share/first.rpm || return 0
    claim "its daemon starts at every boot" on 12 systemctl is-enabled orch
    require "a swarm starts" swarm_init && require "an image is imported" image_import && require "a service runs" web_create || return 0
    claim "a client gets an answer" eventually 60 prints hello ask 12 12
    before=$(daemon_pid 12)
    claim "no request fails during an upgrade of the RPM" no_request_fails 12 12 rpm_upgrade 12 later
    claim "it has restarted the daemon" not prints "^$before\$" daemon_pid 12
    require "debian13 gets the RPM" rpm_upgrade 13 later && require "orch node add adds it" node_add || return 0
    claim "it keeps the package's program" not on 13 test -e /usr/local/bin/orch
    claim "orch node rm --wipe removes it" node_wipe
    claim "nothing of orch is left on it" has_no_orch 13
    claim "a removal of the RPM stops the containers and keeps the data" on 12 sh -exc \
        'rpm -e orch; [ -d /var/lib/orch/volumes ]; [ ! -e /run/orch ]; [ ! -e /usr/bin/orch ]; [ -z "$(pgrep -x busybox)" ]'
}
