# The part of make-fixtures that writes stored variables, kept logs, dumps, a registry and owners. The tasks of books run on host2.
# shellcheck shell=bash disable=SC2154 # the variables of make-fixtures

deploy_books() { # TITLE COMMIT
    on host1 stack env set books "TITLE=$1"
    ORCH_GIT_COMMIT=$2 on host1 stack deploy --quiet --resolve-image never --compose-file books.yml books
}
write_rows() { echo "$1" | tee "$hosts"/host2/data/volumes/books_{debit,credit,tables}/_data/rows >/dev/null; }
log_is_kept() { grep -rq "$1" "$hosts/host2/data/agent/logs"; }
has_problem() { { on host1 problems --all --format '{{.Code}} {{.Subject}}' || true; } | grep -qx "$1"; }

# The backup of books_debit includes books_credit, because one task has both.
back_up_books() {
    write_rows "backed up"
    on host1 volume backup books_debit
    on host1 volume backup books_tables
    on host1 volume verify books_debit
    write_rows "not backed up"
    echo "verified $(on host1 volume inspect --format '{{.Owned.Volume.Status.Verification.Snapshot}}' books_debit)" >>"$out/ids.txt"
}

# Only the record of its owner keeps the deployer of shop from this volume.
leave_owned_volume() {
    printf '%s\n' 'services: { web: { image: "fixture:1", volumes: ["orders:/orders"], deploy: { replicas: 0 } } }' \
        'volumes: { orders: { name: shop_orders } }' | on host1 stack deploy --quiet --resolve-image never --compose-file - archive
    on host1 stack rm archive
}

# At zero replicas the tasks are gone, and only a record has their problem.
leave_past_problem() {
    on host1 service create --detach --no-resolve-image --name crashed --restart-delay 1s \
        --mount type=bind,source=/bin/busybox,target=/bin/busybox,readonly fixture:1 /bin/busybox false
    wait_until has_problem "TaskExited crashed"
    on host1 service scale crashed=0
}

write_books() {
    cp "$here/books.yml" .
    leave_past_problem # while the history keeps its failed tasks
    on host1 swarm update --task-history-limit 1
    on host1 node update --label-add books=here host2
    on host1 registry enable
    printf '%s\n' 'FROM fixture:1' 'LABEL kind=built' | on host1 build --quiet --tag books_site:1 -
    on host1 tag fixture:1 host1:5000/team/app:1
    wait_until on host1 push --quiet host1:5000/team/app:1
    on host1 rmi host1:5000/team/app:1
    deploy_books "first title" 1111111111111111111111111111111111111111
    deploy_books "second title" 2222222222222222222222222222222222222222
    wait_until log_is_kept "first title"
    on host1 stack env set books "TITLE=third title"
    on host1 stack maintenance on books
    back_up_books
    leave_owned_volume
}
