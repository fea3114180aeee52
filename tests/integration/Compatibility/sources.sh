# The part of make-fixtures that leaves data to which only a record of its mount leads, and notes the records of all stacks.
# shellcheck shell=bash disable=SC2154 # the variables of make-fixtures

list_sources() { on host1 stack mounts --format "$1 {{.Source}} {{.Kind}} {{.Volume}} {{.Node}} {{.Written}} {{.UsedBy}}" "$1"; }
source_is_written() { list_sources "$1" | grep "^$1 $2 .* yes "; } # STACK SOURCE

# The folder ./before becomes ./after and keeps its volume. Then the stack is removed.
write_renamed() {
    put first before/schema
    cp "$here/renamed.yml" "$checkout"
    commit before
    SOURCE=./before deploy_checkout renamed.yml renamed
    task_writes renamed_db /m/data/rows
    in_checkout git mv before after
    sed 's|target: /m/data|&, x-orch: { moved_from: ./before }|' "$here/renamed.yml" >"$checkout/moved.yml"
    commit after
    deploy_checkout moved.yml renamed
    wait_until source_is_written renamed ./after
    on host1 stack rm renamed
}

note_sources() {
    local stack
    for stack in site stopped renamed; do list_sources "$stack"; done >"$out/cluster/sources.txt"
}
