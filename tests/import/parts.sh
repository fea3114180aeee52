# shellcheck shell=bash
# Sourced by prove: its parts.

# The first argument of these is a slot, such as shop_db.1.
running=(service ps --filter desired-state=running --format '{{.Name}} {{.Node}}')
swarm_host() { docker host1 "${running[@]}" "${1%.*}" | sed -n "s/^$1 //p"; }
orch_host() { on "${2:-host1}" "${running[@]}" "${1%.*}" | sed -n "s/^$1 //p"; } # SLOT [MANAGER]
swarm_container() { docker "$(swarm_host "$1")" ps --quiet --filter "name=$1." | grep .; }
in_swarm() { docker "$(swarm_host "$1")" exec "$(swarm_container "$1")" "${@:2}"; }
in_orch() { on "$(orch_host "$1")" exec "$(on "$(orch_host "$1")" ps --quiet --filter "name=$1.")" "${@:2}"; }

slots() { for slot in shop_db.1 blog_store.1 blog_store.2; do echo "$slot $("$1" $slot)"; done; } # FUNCTION
swarm_specs() { docker host1 service inspect --format '{{json .Spec}}' shop_db shop_web blog_web blog_mesh blog_store; }
docker_folder() { docker "$1" volume inspect --format '{{.Mountpoint}}' "$2"; } # HOST VOLUME
orch_folder() { echo "${work:?}/${name:?}/hosts/$1/data/volumes/$2/_data"; }    # HOST VOLUME

import_flags() {
    flags=(swarm import --from "$(docker_at host1)" --node "host2=$(docker_at host2)" --node "host3=$(docker_at host3)")
}

deploy_stacks() {
    local slot
    docker host1 node update --label-add tier=front host1 >/dev/null
    docker host1 network create --driver overlay shared >/dev/null
    docker host1 stack deploy --resolve-image never --compose-file shop.yml shop >/dev/null
    docker host1 stack deploy --resolve-image never --compose-file blog.yml blog >/dev/null
    for slot in shop_db.1 shop_web.1 blog_store.1 blog_store.2; do until_true swarm_container $slot; done
    create_table "$(swarm_host shop_db.1)" "$(swarm_container shop_db.1)"
}

has_no_helpers() {
    local host helpers=(--quiet --filter label=orch.import.helper)
    for host in "${hosts[@]:?}"; do
        [ -z "$(docker "$host" ps --all "${helpers[@]}")$(docker "$host" images --quiet orch-import)" ] || return 1
    done
    [ -z "$(docker host1 service ls "${helpers[@]}")$(on host1 service ls "${helpers[@]}")" ]
}

is_unchanged_by_deploy() { # STACK
    local tasks
    tasks=$(on host1 stack ps --quiet "$1" | sort)
    orch stack deploy -c "$1.yml" "$1" | grep -E '^(Creating|Updating|Unchanged|Removing) ' | tee "$work/deploy"
    [ "$tasks" = "$(on host1 stack ps --quiet "$1" | sort)" ] && ! grep -qv ^Unchanged "$work/deploy"
}

part_swarm() {
    local store places specs files flags
    store=$(swarm_host blog_store.1) places=$(slots swarm_host) specs=$(swarm_specs)
    write_odd_files "$(docker_folder "$store" blog_files-1)"
    files=$(describe_files "$(docker_folder "$store" blog_files-1)")
    start_client "http://$(address host1):8080"
    import_flags
    orch "${flags[@]}" --yes
    check_rows "import of the Swarm" in_orch shop_db.1
    diff <(echo "$places") <(slots orch_host)
    diff <(echo "$files") <(describe_files "$(orch_folder "$store" blog_files-1)")
    [ "$(lab exec switch -- curl -fsS --noproxy '*' "http://$(address host3):8081")" = 'the blog' ]
    until_true lab exec switch -- curl -fsS --noproxy '*' --max-time 3 "http://$(address host2):8082"
    has_no_helpers
    is_unchanged_by_deploy shop
    is_unchanged_by_deploy blog

    orch swarm import --back --yes
    until_true swarm_container shop_db.1
    check_rows "the way back" in_swarm shop_db.1
    diff <(echo "$places") <(slots swarm_host)
    diff <(echo "$specs") <(swarm_specs)
    diff <(echo "$files") <(describe_files "$(docker_folder "$store" blog_files-1)")
    [ "$(in_swarm blog_store.2 cat /files/starts-2 | wc -l)" = 3 ]
    has_no_helpers
    [ -z "$(on host1 stack ls --format '{{.Name}}')$(on host1 secret ls --quiet)" ]
}

part_crash() {
    local pid flags
    start_client "http://$(address host1):8080"
    import_flags
    "${binary:?}" "${flags[@]}" --yes >"$work/killed" 2>&1 &
    pid=$!
    until grep -q '^Copied the last changes' "$work/killed"; do
        kill -0 $pid || { cat "$work/killed"; return 1; }
        sleep 0.02
    done
    kill -KILL $pid
    wait $pid 2>/dev/null || true
    orch swarm import
    orch "${flags[@]}" --yes | grep -v '^ '
    check_rows "killed and repeated" in_orch shop_db.1
    orch swarm import --finish --yes
    [ -z "$(docker host1 service ls --quiet)" ]
    has_no_helpers
}

part_compose() {
    local flags=(swarm import --yes --from "$(docker_at host2)" --project notes) volume db
    compose host2 --project-name notes --file notes.yml up --detach 2>>"$work/errors"
    db=$(compose host2 --project-name notes --file notes.yml ps --quiet db)
    create_table host2 "$db"
    start_client "http://$(address host2):8090"
    orch "${flags[@]}"
    check_rows "import of the Compose project" in_orch notes_db.1
    is_unchanged_by_deploy notes

    stop_client
    in_orch notes_db.1 psql -qc 'drop table orders'
    orch swarm import --back --discard-writes --yes
    start_client "http://$(address host2):8090"
    [ "$(docker host2 exec "$db" psql -qXAt -c 'select count(*) from orders')" = 200000 ]
    [ "$(docker host2 inspect --format '{{.HostConfig.RestartPolicy.Name}}' "$db")" = always ]

    # The volume with the discarded writes is not overwritten.
    if volume=$(orch "${flags[@]}" 2>&1 >/dev/null); then return 1; fi
    grep 'would meet the volume notes_data' <<<"$volume"
    until_true on host2 volume rm notes_data
    orch "${flags[@]}" | tail -n 2
    check_rows "the second import" in_orch notes_db.1
    orch swarm import --finish --yes
    [ -z "$(docker host2 ps --all --quiet --filter label=com.docker.compose.project)" ]
}
