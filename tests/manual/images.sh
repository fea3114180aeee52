# shellcheck shell=bash
# Sourced by prove: images with the names that the pages use and with their interfaces, from this machine's programs.

make_images() { # NAME…
    local image context
    for image in "$@"; do
        context=${work:?}/images/$image
        mkdir -p "$context"
        "make_$image" >"$context.log" 2>&1 || { cat "$context.log"; return 1; }
    done
}

build_image() { # NAME; the Dockerfile is the standard input
    cat >"$context/Dockerfile"
    inside host1 orch build -t "$1" "$context"
    lab load --from host1 "$1"
}

make_nginx() {
    build_image nginx:1 <<'END'
FROM busybox:latest
RUN mkdir /www && echo 'Welcome to nginx!' >/www/index.html
CMD ["httpd", "-f", "-p", "80", "-h", "/www"]
END
}

make_postgres() {
    inside host1 "${root:?}/examples/images/postgres/make"
    cat >"$context/start" <<'END'
set -eu
if [ ! -f "$PGDATA/PG_VERSION" ]; then
    echo "${POSTGRES_PASSWORD:-$(cat "$POSTGRES_PASSWORD_FILE")}" >/tmp/password
    initdb --pwfile=/tmp/password --auth-local=trust --auth-host=scram-sha-256 --encoding=UTF8 --locale=C
    echo 'host all all all scram-sha-256' >>"$PGDATA/pg_hba.conf"
fi
exec postgres -c listen_addresses='*' -c unix_socket_directories=/tmp
END
    build_image postgres:17 <<END
FROM $(inside host1 orch images --format '{{.Repository}}:{{.Tag}}' demo-postgres)
ENV PGDATA=/var/lib/postgresql/data PGUSER=postgres
RUN mkdir -m 700 \$PGDATA
COPY start /bin/start
HEALTHCHECK NONE
CMD ["sh", "/bin/start"]
END
}

# Its pip only confirms that the driver is there.
make_python() {
    local python library driver=/usr/lib/python3/dist-packages/psycopg2
    python=$(readlink -f /usr/bin/python3)
    library=/usr/lib/${python##*/}
    mkdir "$context/files"
    ldd "$python" "$driver"/*.so "$library"/lib-dynload/_ssl*.so | awk '/^\t/ && match($0, /\/[^ ]*/) { print substr($0, RSTART, RLENGTH) }' |
        sort -u | xargs cp --parents --dereference -t "$context/files" /usr/bin/python3
    tar -C / -c --exclude=test --exclude='config-*' "${library#/}" "${driver#/}" | tar -C "$context/files" -x
    build_image python:3.13-slim <<'END'
FROM busybox:latest
COPY files /
RUN printf '#!/bin/sh\n[ "$*" = "install psycopg2-binary" ] && python3 -c "import psycopg2"\n' >/bin/pip && chmod +x /bin/pip
END
}
