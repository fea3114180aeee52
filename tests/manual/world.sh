# shellcheck shell=bash
# Sourced by prove: a lab with the tutorial's names and addresses, and the services of the internet on its switch.
hosts=(host1 host2 host3)

lab() { "$work/program/orch" lab "$1" --root "$work" --name "$name" "${@:2}"; } # VERB ARGUMENTS…

# With the variables of a new login, so that no proxy or client setting of this machine applies.
inside() { # HOST COMMAND…
    lab exec "$1" -- env -i HOME=/root "PATH=$work/program:/usr/sbin:/usr/bin" ${DOTNET_ROOT:+"DOTNET_ROOT=$DOTNET_ROOT"} "${@:2}"
}

eventually() { # COMMAND…
    local end=$((SECONDS + 180))
    until "$@"; do
        [ $SECONDS -lt $end ] || { echo "not within three minutes: $*" >&2; return 1; }
        sleep 1
    done
}

start_lab() { # FLAGS…
    work=$(mktemp -d /tmp/orch-manual-XXXXXX)
    name=manual$BASHPID
    chmod 755 "$work"
    mkdir "$work/program"
    [ ! -e "${program:?}.dll" ] || cp -r "$(dirname "$program")/." "$work/program" # a build that is not native
    cp "$program" "$work/program/orch"
    trap stop_lab EXIT
    lab up ${#hosts[@]} --subnet 10.0.0.0/24 "$@" >/dev/null
}

stop_lab() {
    local status=$?
    [ $status = 0 ] || [ -z "${KEEP-}" ] || { say "the lab is kept: --root $work --name $name"; return; }
    lab down >/dev/null
    wait || true
    rm -rf "$work"
}

start_world() {
    local host
    make_mirror
    ssh-keygen -q -t ed25519 -N '' -f "$work/id_ed25519"
    openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 1 -subj /CN=world -keyout "$work/world.key" \
        -addext subjectAltName=DNS:acme.example,DNS:monitor.example -out "$work/world.pem" 2>/dev/null
    for host in switch "${hosts[@]}"; do
        inside "$host" bash -euc "$(declare -f make_server); make_server '$work' $host"
    done
    inside switch bash -euc "$(declare -f make_storage); make_storage '$work'"
    inside switch /usr/bin/python3 "${root:?}/tests/manual/monitor.py" "$work" &
    start_pebble
    for host in switch "${hosts[@]}"; do
        inside "$host" sh -c "cat '$work/world.pem' '$work/root.pem' >>/etc/ssl/certs/ca-certificates.crt"
    done
}

# The packages of the tutorial that this machine lacks.
make_mirror() {
    mkdir -p "$work/mirror/partial"
    apt-get install -qqy --download-only --no-install-recommends -o "Dir::Cache::archives=$work/mirror" -o Debug::NoLocking=1 \
        -o APT::Sandbox::User=root ufw cron >/dev/null
    (cd "$work/mirror" && dpkg-scanpackages . >Packages 2>/dev/null)
}

# Runs in a host. From its first lines on, the host's changes to the system stay in the lab's directory.
make_server() { # WORK HOST
    local directory layers link number
    for directory in etc usr var; do
        layers=$1/layers/$2/$directory
        mkdir -p "$layers"/{upper,work}
        mount -t overlay overlay -o "lowerdir=/$directory,upperdir=$layers/upper,workdir=$layers/work" "/$directory"
    done
    mount -t tmpfs -o mode=700 tmpfs /root
    [ ! -e "$1/program/orch.dll" ] || cp -rsn "$1/program/." /usr/bin

    link=$(ip -o -4 address show to 10.0.0.0/24 | awk '{ print $2 }')
    if [ "$2" = switch ]; then number=1; else number=1${2#host}; fi
    ip address add "203.0.113.$number/24" dev "$link"
    printf '%s\n' '127.0.0.1 localhost' '203.0.113.1 acme.example monitor.example storage.example' >/etc/hosts
    for number in 1 2 3; do echo "203.0.113.1$number node$number.shop.example shop.example host$number" >>/etc/hosts; done

    rm -rf /etc/apt/sources.list.d/* /etc/apt/apt.conf.d/* /var/lib/man-db/auto-update
    echo 'quiet "2"; Dpkg::Use-Pty "0";' >/etc/apt/apt.conf.d/quiet
    echo "deb [trusted=yes] file:$1/mirror ./" >/etc/apt/sources.list
    printf '#!/bin/sh\nexit 101\n' >/usr/sbin/policy-rc.d # packages start no services
    chmod +x /usr/sbin/policy-rc.d

    mkdir -m 700 /root/.ssh /run/sshd
    cp "$1/id_ed25519" /root/.ssh
    cp "$1/id_ed25519.pub" /root/.ssh/authorized_keys
    printf 'StrictHostKeyChecking accept-new\nLogLevel ERROR\n' >/root/.ssh/config
    /usr/sbin/sshd -f /dev/null -o 'Subsystem=sftp internal-sftp' -o UsePAM=no -o SetEnv=DEBIAN_FRONTEND=noninteractive
}

make_storage() { # WORK
    mount -t tmpfs -o mode=755 tmpfs /home
    useradd --create-home --password '*' shop
    install -d -o shop -m 700 /home/shop/.ssh
    install -o shop "$1/id_ed25519.pub" /home/shop/.ssh/authorized_keys
}

start_pebble() {
    jq -n --arg work "$work" '{pebble: {listenAddress: "203.0.113.1:14000", managementListenAddress: "203.0.113.1:15000", httpPort: 80,
        certificate: "\($work)/world.pem", privateKey: "\($work)/world.key"}}' >"$work/pebble.json"
    inside switch pebble-challtestsrv -dns01 127.0.0.1:8053 -management 127.0.0.1:8055 -http01= -https01= -tlsalpn01= -defaultIPv6= \
        -defaultIPv4 203.0.113.12 >"$work/dns.log" 2>&1 &
    inside switch env PEBBLE_VA_NOSLEEP=1 pebble -config "$work/pebble.json" -dnsserver 127.0.0.1:8053 >"$work/pebble.log" 2>&1 &
    eventually inside switch curl -fs --cacert "$work/world.pem" -o "$work/root.pem" https://acme.example:15000/roots/0
}
