# shellcheck shell=bash disable=SC2034
packages=(mariadb-server-core mariadb-client)

finish() {
    write_accounts mysql 999 /var/lib/mysql
    # Each of these rare tools has 5 MB.
    rm usr/bin/{mariadb-{conv,plugin,slap,waitpid},mysql{slap,_waitpid},perror,replace,resolve_stack_dump}
    rm -r etc/mysql
    mkdir -p etc/mysql/{conf.d,mariadb.conf.d} docker-entrypoint-initdb.d
    install -m 644 "${files:?}/my.cnf" etc/mysql
    install -d -o 999 -g 999 var/lib/mysql
    install -d -o 999 -g 999 -m 1777 run/mysqld
    install "$files/entrypoint" usr/local/bin/docker-entrypoint.sh
    install "$files/healthcheck.sh" usr/local/bin
}

config() {
    cat <<'END'
{"Entrypoint": ["docker-entrypoint.sh"], "Cmd": ["mariadbd"], "ExposedPorts": {"3306/tcp": {}}, "Volumes": {"/var/lib/mysql": {}}}
END
}
