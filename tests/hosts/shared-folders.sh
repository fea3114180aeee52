# shellcheck shell=bash disable=SC2154,SC2016
# The part "shared": the first shared folder, with Debian's GlusterFS under AppArmor and systemd. Sourced by scripts/prove-hosts.
# debian12 has ufw, and debian13 has firewalld. No rule admits the port of shared folders, so orch has to open it.

part_shared() {
    need_packages dpkg-dev
    guests_start 12 13
    package_create first "$binary"
    require "ufw allows only the cluster's ports on debian12" ufw_setup 12 || return 0
    require "firewalld allows only those on debian13" firewalld_setup 13 || return 0
    require "the package installs" both package_install first || return 0
    start_swarm || return 0
    require "the guests have a source of packages" both glusterfs_offer || return 0
    require "node upgrade installs GlusterFS beside the running daemons" glusterfs_install || return 0
    require "a stack with a shared folder is deployed on both" deploy_uploads || return 0
    claim "each task reads what the other has written" eventually 60 tasks_share
    claim "the tasks run under the AppArmor profile orch-default" both is_confined
    claim "node ls shows no conditions" eventually 60 no_conditions
    claim "the volume moves to the other guest, the containers stay, and no write fails" keeps containers no_write_fails move_folder
    claim "both firewalls are reloaded" reload_firewalls
    claim "the volume moves back, and no write fails" keeps containers no_write_fails move_folder
    claim "the daemons restart, and the containers stay" keeps containers replaces_daemons on systemctl restart orch
    claim "the tasks share the folder after that" eventually 60 tasks_share
    claim "AppArmor has denied nothing" both has_no_denials
    require "both guests reboot with the folder mounted" guests_reboot 12 13 || return 0
    claim "the tasks share the folder after the reboot" eventually 240 tasks_share
    claim "it still has the writes from before" prints '^during$' ask 13 13 uploads/log
    claim "the stack is removed" on 12 orch stack rm shop
    claim "no mount and no process of the folder stays" eventually 120 both has_no_folder
}

# The guests reach no mirror. So this machine's apt downloads what a guest lacks, and the guest gets that folder as its source.
glusterfs_offer() {
    mkdir -p "$work/apt-$1" && on "$1" cat /var/lib/dpkg/status >"$work/apt-$1/status" && glusterfs_download "$1" &&
        (cd "$work/share/glusterfs-$1" && dpkg-scanpackages . >Packages) &&
        on "$1" sh -c 'echo "deb [trusted=yes] file:$0 ./" >/etc/apt/sources.list' "/mnt/share/glusterfs-$1"
}

glusterfs_install() {
    ssh_setup 12 13 && on 12 orch node upgrade --all --install glusterfs --ssh-option StrictHostKeyChecking=accept-new
}

glusterfs_download() {
    local state=$work/apt-$1 archives=$work/share/glusterfs-$1 suite=bookworm mirror apt
    [ "$1" = 12 ] || suite=trixie
    mirror=${ORCH_MIRROR:-$(apt-get indextargets --format '$(REPO_URI)' 'Label: Debian' | head -n 1)}
    mkdir -p "$state"/{lists/partial,none} "$archives/partial"
    echo "deb [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg] $mirror $suite main" >"$state/sources.list"
    apt=(apt-get -q -o "Dir::State=$state" -o "Dir::State::status=$state/status" -o "Dir::Cache=$state" -o APT::Sandbox::User=root
        -o "Dir::Cache::archives=$archives" -o "Dir::Etc::SourceList=$state/sources.list" -o "Dir::Etc::SourceParts=$state/none")
    "${apt[@]}" update && "${apt[@]}" install -y --download-only --no-install-recommends glusterfs-client
}

deploy_uploads() {
    stack_deploy /dev/stdin <<'END'
x-task: &task
  image: web:1
  command: [busybox, httpd, -f, -p, "80", -h, /www]
  stop_grace_period: 0s
  volumes: [uploads:/www/uploads]
services:
  west: {<<: *task, ports: ["8012:80"], deploy: {placement: {constraints: [node.hostname == debian12]}}}
  east: {<<: *task, ports: ["8013:80"], deploy: {placement: {constraints: [node.hostname == debian13]}}}
volumes:
  uploads:
    x-orch: {data: shared}
END
}

# A call waits for up to two minutes while the volume moves.
append() { client curl -fsS --max-time 150 "http://10.213.0.$1:80$1/cgi-bin/append?$2"; } # GUEST LINE

tasks_share() {
    local line=$RANDOM$RANDOM
    prints hello append 12 "west$line" && prints "^west$line$" ask 13 13 uploads/log &&
        prints hello append 13 "east$line" && prints "^east$line$" ask 12 12 uploads/log
}

append_on_both() { append 12 during && append 13 during; }

no_write_fails() { while_asking append_on_both "$@"; }

folder_primary() { on 12 orch volume ls | awk '$2 == "shop_uploads" { print $3 }'; }

move_folder() {
    local target=debian12
    [ "$(folder_primary)" != $target ] || target=debian13
    on 12 orch volume move shop_uploads $target && [ "$(folder_primary)" = $target ]
}

reload_firewalls() { ufw_reload 12 && firewalld_reload 13; }

has_no_denials() { on "$1" sh -ec 'journalctl --boot >/tmp/journal; ! grep "apparmor=.DENIED" /tmp/journal'; }

has_no_folder() { on "$1" sh -c '! { cat /proc/mounts; ps -eo args; } | grep -E "[g]lusterfs|[s]hare-relay"'; }
