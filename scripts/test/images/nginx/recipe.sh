# shellcheck shell=bash disable=SC2034
packages=(nginx ca-certificates curl gettext-base)

finish() {
    write_accounts nginx 101 /nonexistent
    rm -r etc/nginx/{sites,modules}-{available,enabled}
    install -m 644 "${files:?}/nginx.conf" etc/nginx
    install -m 644 "$files/default.conf" etc/nginx/conf.d
    ln -s /dev/stdout var/log/nginx/access.log
    ln -s /dev/stderr var/log/nginx/error.log
    mkdir docker-entrypoint.d
    install "$files/entrypoint" docker-entrypoint.sh
}

config() {
    cat <<'END'
{"Entrypoint": ["/docker-entrypoint.sh"], "Cmd": ["nginx", "-g", "daemon off;"], "ExposedPorts": {"80/tcp": {}}, "StopSignal": "SIGQUIT"}
END
}
