# The part of make-fixtures that lets the stack till fail over from host2 to host1. Both nodes store a layer of its image as a split.
# shellcheck shell=bash disable=SC2154 # the variables of make-fixtures

till_has_copy() { # HOST ROW
    grep -qx "$2" "$hosts/$1/data/volumes/.owned/till_sales/replica/data/rows" && on host1 volume ls | grep 'till_sales .* 1/1 ('
}
till_runs_on() { [ -n "$(on "$1" ps --quiet --filter name=till_db)" ]; }
layer_is_split() { [ -f "$hosts/$1/data/layers/$2/split" ] && [ ! -e "$hosts/$1/data/content/blobs/sha256/$2" ]; } # HOST DIGEST

# A layer with less than 64 KiB would keep its blob.
build_till() {
    mkdir -p till/prices
    printf 'a price%.0s\n' {1..10000} >till/prices/list
    echo "after the list" >till/prices/note
    ln -s list till/prices/soft
    printf '%s\n' 'FROM fixture:1' 'COPY prices /prices' >till/Dockerfile
    on host1 build --quiet --tag till_db:1 till
}

# It comes before host2 has other volumes, which would fail over too.
write_failover() {
    local layer
    build_till
    on host1 stack deploy --quiet --resolve-image never --compose-file "$here/failover.yml" till
    till_runs_on host2 || on host1 volume move till_sales host2
    wait_until till_runs_on host2
    echo copied >"$hosts/host2/data/volumes/till_sales/_data/rows"
    wait_until till_has_copy host1 copied
    lab stop host2
    echo lost >>"$hosts/host2/data/volumes/till_sales/_data/rows"
    wait_until till_runs_on host1
    echo "after the failover" >>"$hosts/host1/data/volumes/till_sales/_data/rows"
    lab start host2
    wait_until till_has_copy host2 "after the failover"
    wait_until has_problem "VolumeDiverged till_sales"
    wait_until has_problem "NodeFailedOver host2"

    layer=$(on host1 image inspect --format '{{index .RootFS.Layers 1}}' till_db:1)
    layer=${layer#sha256:}
    wait_until layer_is_split host1 "$layer"
    wait_until layer_is_split host2 "$layer"
    printf '%s\n' "layer $layer" "till $(on host1 image inspect --format '{{.Id}}' till_db:1)" >>"$out/ids.txt"
}
