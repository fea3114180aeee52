# shellcheck shell=bash disable=SC2034
packages=(redis-server)

finish() {
    write_accounts redis 999 /data
    install -d -o 999 -g 999 data
    install "${files:?}/entrypoint" usr/local/bin/docker-entrypoint.sh
    install "$files/redis-server" usr/local/bin
}

config() {
    cat <<'END'
{
    "Entrypoint": ["docker-entrypoint.sh"], "Cmd": ["redis-server"], "WorkingDir": "/data",
    "ExposedPorts": {"6379/tcp": {}}, "Volumes": {"/data": {}}
}
END
}
