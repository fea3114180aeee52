# The part of make-fixtures that leaves a deploy in each state. The name of a stack says where its second deploy stands.
# shellcheck shell=bash disable=SC2154 # the variables of make-fixtures

deploy() { # EDITION STACK OPTION…
    EDITION=$1 on host1 stack deploy --quiet --resolve-image never --compose-file deploys.yml "${@:3}" "$2"
}
deploy_is() { [ "$(curl -fsS --unix-socket "$hosts/host1/orch.sock" "http://orch/orch/stacks/$1/deploys" | jq -r '.[0].State')" = "$2" ]; }
task_runs() { on host1 ps --format '{{.Names}} {{.Label "edition"}}' | grep -qE "^$1\.[^ ]* ${2-}$"; }

# With --detach, the client waits for a migration all the same. The cluster goes on without it.
begin_deploy() { # STACK STATE
    EDITION=second HOME=$work ORCH_MONITOR=1s "$binary" --host "unix://$hosts/host1/orch.sock" \
        stack deploy --quiet --detach --resolve-image never --compose-file deploys.yml "$1" >/dev/null &
    wait_until deploy_is "$1" "$2"
    kill $! 2>/dev/null || true
    wait $! || true
}

end_deploys() {
    COMPOSE_PROFILES=migration deploy second succeeded
    CODE=3 COMPOSE_PROFILES=migration begin_deploy migration-failed failed
    PROGRAM=/missing begin_deploy update-failed failed
    PROGRAM=/missing ON_FAILURE=rollback begin_deploy rolled-back rolled_back
    on host1 problems ack DeployFailed rolled-back
    on host1 problems silence DeployFailed migration-failed --for 24h
}

hold_deploys() {
    on host1 service pause paused_web
    deploy second paused
    lab exec host1 -- rm /run/gate/open
    COMPOSE_PROFILES=migration,database begin_deploy preparing preparing
    COMPOSE_PROFILES=migration begin_deploy migrating migrating
    FAILURE_RATIO=1 begin_deploy updating updating
    DURATION=invalid ON_FAILURE=rollback begin_deploy rolling-back rolling_back
    wait_until task_runs preparing_db
    wait_until task_runs migrating_migrate
    wait_until task_runs updating_web second
    wait_until task_runs rolling-back_web first
}

write_deploys() {
    local stack stacks=(succeeded migration-failed update-failed rolled-back paused preparing migrating updating rolling-back)
    cp "$here/deploys.yml" .
    lab exec host2 -- mkdir /run/gate # a path that only one node has would tie the stacks to its disk
    lab exec host1 -- install -D /dev/null /run/gate/open
    for stack in "${stacks[@]}"; do deploy first "$stack"; done
    end_deploys
    hold_deploys
}
