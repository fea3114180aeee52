# shellcheck shell=bash
# Sourced by prove: the stacks, the Compose project, and a client that adds a row with every request.
password='a long password'
client=

write_files() {
    mkdir "${work:?}/files"
    cd "$work/files" || return
    printf %s "$password" >password
    chmod 644 password
    printf '%s\n' 'local all all trust' 'host all all all scram-sha-256' >pg_hba.conf
    echo 'the blog' >index.html
    cat >order <<'END'
#!/bin/sh
export PGCONNECT_TIMEOUT=2 PGPASSWORD="$(cat /run/secrets/db-password)"
id=$(psql -h db -qXAt -c 'insert into rows default values returning id') || exit
printf 'Content-Type: text/plain\r\n\r\nrow %s\n' "$id"
END
    chmod 755 order
    # Host-mode ports and dnsrr work also on a kernel without IPVS. There only orch serves the port of blog_mesh.
    # Only its volume says on which host the database has to start.
    cat >shop.yml <<'END'
version: "3.8"
services:
  db:
    image: demo-postgres:15
    environment: {HBA_FILE: /etc/pg_hba.conf, A: "1", A1: "2"}
    secrets: [{source: db-password, uid: "70"}]
    configs: [{source: hba, target: /etc/pg_hba.conf}]
    volumes: ["data:/var/lib/postgresql"]
    deploy: {endpoint_mode: dnsrr, placement: {constraints: [node.role == worker]}, update_config: {parallelism: 1}}
  web:
    image: demo-postgres:15
    command: httpd -f -p 8080 -h /www
    init: true
    stop_signal: SIGTERM
    healthcheck: {disable: true}
    ports: [{target: 8080, published: 8080, mode: host}]
    secrets: [db-password]
    configs: [{source: order, target: /www/cgi-bin/order, mode: 0555}]
    deploy: {endpoint_mode: dnsrr, placement: {constraints: [node.labels.tier == front]}}
volumes:
  data:
secrets:
  db-password: {file: ./password}
configs:
  hba: {file: ./pg_hba.conf}
  order: {file: ./order}
END
    cat >blog.yml <<'END'
version: "3.8"
services:
  web:
    image: site:1
    command: httpd -f -p 80 -h /www
    init: true
    ports: [{target: 80, published: 8081, mode: host}]
    configs: [{source: page, target: /www/index.html}]
    volumes: ["cache:/cache"]
    networks: [shared]
    deploy: {mode: global, endpoint_mode: dnsrr}
  mesh:
    image: site:1
    command: httpd -f -p 80 -h /www
    init: true
    ports: ["8082:80"]
    configs: [{source: page, target: /www/index.html}]
  store:
    image: site:1
    command: [sh, -c, "echo start >>/files/starts-$$SLOT; exec sleep 1d"]
    environment: {SLOT: "{{.Task.Slot}}"}
    init: true
    volumes: ["files:/files"]
    deploy: {replicas: 2, endpoint_mode: dnsrr}
volumes:
  cache:
  files: {name: "blog_files-{{.Task.Slot}}"}
networks:
  shared: {external: true}
configs:
  page: {file: ./index.html}
END
    cat >notes.yml <<'END'
version: "3.8"
services:
  db:
    image: demo-postgres:15
    restart: always
    environment: {HBA_FILE: /etc/pg_hba.conf}
    secrets: [db-password]
    volumes: ["data:/var/lib/postgresql", "./pg_hba.conf:/etc/pg_hba.conf:ro"]
    deploy: {placement: {constraints: [node.hostname==host2]}}
  web:
    image: demo-postgres:15
    command: httpd -f -p 8080 -h /www
    restart: unless-stopped
    init: true
    stop_signal: SIGTERM
    healthcheck: {disable: true}
    ports: ["8090:8080"]
    secrets: [db-password]
    volumes: ["./order:/www/cgi-bin/order:ro"]
    deploy: {placement: {constraints: [node.hostname==host2]}}
volumes:
  data:
secrets:
  db-password: {file: ./password}
END
}

create_table() { # HOST CONTAINER
    until_true docker "$1" exec "$2" psql -c 'create table rows (id serial primary key)'
    docker "$1" exec "$2" psql -qc "create table orders as select n, repeat(md5(n::text), 8) from generate_series(1, 200000) n; checkpoint"
}

# Prints a line for each acknowledged row: the time and the id.
start_client() { # URL
    rm -f "$work/over"
    : >"$work/acknowledged"
    # shellcheck disable=SC2016 # the arguments of the inner shell
    lab exec switch -- bash -c 'until [ -e "$2" ]; do
        reply=$(curl -fs --noproxy "*" --max-time 3 "$1") && [[ $reply = row* ]] && echo "$EPOCHREALTIME ${reply#row }"; sleep 0.1
    done' - "$1/cgi-bin/order" "$work/over" >>"$work/acknowledged" &
    client=$!
    await_rows
}

stop_client() {
    touch "$work/over"
    [ -z "$client" ] || wait "$client" || true
    client=
}

has_rows_since() { awk -v since="$1" '$1 > since { n++ } END { exit n < 5 }' "$work/acknowledged"; }
await_rows() { until_true has_rows_since "$EPOCHREALTIME"; }

# Prints the longest time without a response since the last call, and checks that the database has every row that was ever acknowledged.
check_rows() { # TITLE EXEC-COMMAND…
    local lost away
    await_rows
    cut -d ' ' -f 2 "$work/acknowledged" | sort >"$work/expected"
    "${@:2}" psql -qXAt -c 'select id from rows' | sort >"$work/present"
    lost=$(comm -23 "$work/expected" "$work/present" | wc -l)
    away=$(awk -v since="${checked-0}" '$1 > since && last && $1 - last > gap { gap = $1 - last }
        { last = $1 } END { printf "%.1f", gap }' "$work/acknowledged")
    checked=$EPOCHREALTIME
    echo "== $1: the site was away for $away s; $(wc -l <"$work/expected") rows acknowledged, $lost lost;" \
        "$("${@:2}" psql -qXAt -c 'select count(*) from orders') orders; the secret is '$("${@:2}" cat /run/secrets/db-password)'"
    [ "$lost" = 0 ] && [ "$("${@:2}" cat /run/secrets/db-password)" = "$password" ]
}

write_odd_files() { # FOLDER
    mkdir "$1/folder"
    truncate -s 1G "$1/sparse"
    echo end >>"$1/sparse"
    echo text >"$1/folder/file"
    ln "$1/folder/file" "$1/link"
    ln -s folder/file "$1/symlink"
    mkfifo "$1/fifo"
    touch -d 2001-02-03T04:05:06.123456789 "$1/"$'not \xff text'
    chown 123:456 "$1/link" "$1"
    chmod 4751 "$1/link"
    setfattr -n user.colour -v red "$1/link" "$1"
    setfattr -n trusted.overlay.opaque -v y "$1/folder"
    setfacl -m u:77:rx,d:u:78:r "$1/folder" "$1"
}

describe_files() { # FOLDER
    (
        cd "$1" || exit
        find . ! -name 'starts-*' -printf '%p %y %U:%G %m %n %l\n' -type f -printf '%p %s %T@\n' | sort
        find . ! -name 'starts-*' -print0 | sort -z | xargs -0 getfattr --no-dereference --dump --match -
        [ "$(stat -c %b sparse)" -lt 1000 ] && echo 'has its hole'
    )
}
