# shellcheck shell=sh
# The steps of an installation, an upgrade and a removal, for the Debian package, the RPM, the tarball and "orch node add".
# A package's scripts run while its files are absent, so scripts/package copies this file into them.

settings=/etc/orch/daemon.json
data=/var/lib/orch

note() { echo "orch: $*" >&2; }

has_systemd() { [ -d /run/systemd/system ]; }

reload_units() { ! has_systemd || systemctl --system daemon-reload; }

# Prints "deb" or "rpm" if a package has installed orch.
package_format() {
    [ -e /usr/bin/orch ] || return 0
    if dpkg-query --search /usr/bin/orch >/dev/null 2>&1; then
        echo deb
    elif rpm --query --file /usr/bin/orch >/dev/null 2>&1; then
        echo rpm
    fi
}

create_group() { getent group orch >/dev/null || groupadd --system orch; }

# Only a first installation calls this. No package owns the file, so an upgrade neither changes it nor asks about it.
create_settings() { # DEFAULTS
    [ ! -e $settings ] && [ ! -L $settings ] || return 0
    mkdir -p /etc/orch
    cp "$1" $settings
    chmod 644 $settings
}

# Containers keep running while the daemon restarts.
start_daemon() { # COMMAND start|restart|try-restart
    has_systemd || return 0
    systemctl --system daemon-reload
    "$1" "$2" orch.service || { note "the daemon did not start: 'journalctl -u orch' says why"; return 1; }
}

# The node first hands its tasks and volumes over. If that fails, the teardown that follows stops them.
stop_daemon() { # COMMAND PROGRAM
    has_systemd || return 0
    "$2" system shutdown || note "the tasks of this host were not handed over to other nodes"
    "$1" stop orch.service
    "$1" stop orch-containers.service 2>/dev/null || true # releases before 0.12.0 have no such unit
}

# The teardown refuses a data root of others. That does not stop the removal, unless containers may be left running.
stop_containers() { # PROGRAM
    "$1" system teardown --keep-data --yes || [ ! -S /run/orch/shim.sock ]
}

# Works without the program, which a purge of the Debian package has already removed.
delete_data() {
    if [ ! -f $data/orch-data-root ]; then
        rmdir $data 2>/dev/null || note "$data stays, because it is not marked as a data root of orch alone"
    elif grep -qF " $(readlink -f $data)/" /proc/mounts; then
        note "the data stays in $data, because something is mounted below it: unmount that, then delete the directory"
    else
        # The marker lists the names that orch creates in its data root.
        grep -x '[a-z][a-z0-9.-]*' $data/orch-data-root | while read -r name; do
            rm -rf --one-file-system "${data:?}/$name" "${data:?}/$name.new"
        done
        rm -f $data/orch-data-root
        rmdir $data 2>/dev/null || note "the data is deleted; $data stays, because it is a mount or has files of others"
    fi
}

# The template units that get vpn.conf as their drop-in orch.conf. systemd cannot order a unit after all instances of a template.
vpn_templates() { echo wg-quick@ openvpn@ openvpn-client@ openvpn-server@ tinc@ nebula@ innernet@; }

# Other files in /etc/orch stay, and so does a group that has members or is the main group of a user.
delete_settings() {
    rm -f $settings
    rmdir /etc/orch 2>/dev/null || true
    [ -n "$(getent group orch | cut -d: -f4)" ] || groupdel orch 2>/dev/null || true
}

# A unit in /etc hides the package's, so the daemon would stay at its old version.
warn_of_tarball() {
    grep -qsx 'ExecStart=/usr/local/bin/orch daemon' /etc/systemd/system/orch.service || return 0
    note "this host still runs /usr/local/bin/orch, from a tarball or 'orch node add'. To run the package's program instead:"
    cat >&2 <<'END'
    rm -f /usr/local/bin/orch /etc/systemd/system/orch.service /etc/systemd/system/orch-containers.service
    systemctl reenable orch && systemctl restart orch      # containers keep running
END
}

# The daemon makes the same choice.
socket_group() {
    stat -L -c %G /run/orch/orch.sock 2>/dev/null || { getent group docker >/dev/null && echo docker; } || echo orch
}

print_next_steps() { # MANUAL-DIRECTORY
    step() { printf '    %-44s # %s\n' "$1" "$2"; }
    printf '\norch is installed. Next, as root:\n'
    if ! has_systemd; then
        step "orch daemon" "systemd is not running: let your service manager start this"
    elif ! systemctl is-active --quiet orch.service; then
        step "systemctl start orch" "the daemon is not running"
    fi
    step "orch system check" "does this host lack anything?"
    step "orch swarm init" "on the first host only"
    step "orch node add root@HOST" "there too, for each further host"
    step "orch stack deploy -c stack.yml NAME" "runs your application"
    step "usermod -aG $(socket_group) USER" "lets USER use orch, with the power of root"
    [ "$(readlink /run/docker.sock)" = orch/orch.sock ] ||
        step "docker -H unix:///run/orch/orch.sock ps" "Docker's client reaches orch at this address"
    # Minimal systems install no documentation.
    [ ! -e "$1/README.md" ] ||
        printf 'Start:    %s/docs/guide/quick-start.md\nManual:   %s/README.md\nExamples: %s/examples\n' "$1" "$1" "$1"
    echo
}
