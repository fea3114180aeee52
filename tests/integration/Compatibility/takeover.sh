# The part of make-fixtures in which the worker host1 takes over from the manager host2, and host2 becomes its successor.
# shellcheck shell=bash disable=SC2154 # the variables of make-fixtures

copy_index() { jq --exit-status .Index "$hosts/$1/data/swarm/state-copy.json"; }
has_later_copy() { [ "$(copy_index "$1")" -gt "$2" ]; } # HOST INDEX

# A copy that follows the first one was made after all that came before this call.
prepare_successor() { # MANAGER WORKER
    local index
    on "$1" node update --label-add orch.takeover=true "$2"
    wait_until copy_index "$2"
    index=$(copy_index "$2")
    on "$1" node update --label-add successor=ready "$2"
    wait_until has_later_copy "$2" "$index"
}

# The archive has the disk of a manager that does not know yet that it was replaced.
take_over() {
    prepare_successor host2 host1
    lab stop host2
    archive "$hosts/host2/data" >"$out/cluster/replaced.tar.gz"
    wait_until on host1 swarm takeover --force
}

rejoin() {
    lab start host2
    wait_until on host2 swarm join 192.168.200.11:2377
}
