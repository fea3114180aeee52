# shellcheck shell=bash disable=SC2034
packages=(postgresql-15 libnss-wrapper pgbackrest)

finish() {
    write_accounts postgres 999 /var/lib/postgresql
    rm -r usr/lib/postgresql/15/lib/{bitcode,llvmjit*}
    echo "listen_addresses = '*'" >>usr/share/postgresql/15/postgresql.conf.sample
    # A container can run as any user.
    install -d -o 999 -g 999 -m 1777 var/lib/postgresql var/lib/postgresql/data run/postgresql
    mkdir docker-entrypoint-initdb.d
    install "${files:?}/entrypoint" usr/local/bin/docker-entrypoint.sh
    install "$files/apt-get" usr/local/bin
}

# From the tag 18 on, Compose files mount the parent folder, and each major version has a folder below it.
config() {
    local volume=/var/lib/postgresql/data data=/var/lib/postgresql/data
    if [[ $1 =~ ^[0-9]+ ]] && [ "${BASH_REMATCH[0]}" -ge 18 ]; then
        volume=/var/lib/postgresql data=/var/lib/postgresql/${BASH_REMATCH[0]}/docker
    fi
    cat <<END
{
    "Entrypoint": ["docker-entrypoint.sh"], "Cmd": ["postgres"], "Path": "/usr/lib/postgresql/15/bin:", "Env": ["PGDATA=$data"],
    "ExposedPorts": {"5432/tcp": {}}, "Volumes": {"$volume": {}}, "StopSignal": "SIGINT"
}
END
}
