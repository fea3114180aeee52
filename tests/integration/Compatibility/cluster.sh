# The part of make-fixtures that writes VERSION/cluster: the manager host1 and the worker host2 of a lab, after a power cut of both.
# shellcheck shell=bash disable=SC2154 # the variables of make-fixtures

lab() { "${in_2020[@]}" "$binary" lab "$1" --root "$work/labs" --name fixture "${@:2}"; }
hosts=$work/labs/fixture/hosts
on() { HOME=$work ORCH_MONITOR=1s timeout 300 "$binary" --host "unix://$hosts/$1/orch.sock" "${@:2}"; }
append_row() { echo "$1" | tee -a "$hosts"/host2/data/volumes/shop_{data,log}/_data/rows >/dev/null; }
standby_has() { [ "$(grep -lx "$1" "$hosts"/host1/data/volumes/.owned/shop_{data,log}/replica/data/rows | wc -l)" = 2 ]; }
copies_are_recorded() { [ "$(on host1 volume ls | grep -c ' shop_.* 1/1 (')" = 2 ]; }

# host2 stays off until the volumes of shop are on host1.
start_cluster() {
    lab up 2 --apart >/dev/null
    on host1 rmi busybox:latest # it is larger than all the rest
    on host2 rmi busybox:latest
    on host1 load --input "$out/image.tar.gz"
    on host2 swarm init --advertise-addr 192.168.200.12 >/dev/null
    on host2 swarm update --cert-expiry 876000h --node-lost-after 10s --encrypt --encrypt-key-expiry 876000h
    on host2 swarm ca --rotate --quiet --ca-cert ca.pem --ca-key ca.key >/dev/null
    on host1 swarm join --token "$(on host2 swarm join-token --quiet worker)" 192.168.200.12:2377
    take_over
}

# Two versions of the stack, a run of its job, and two users.
deploy_stack() {
    self_sign shop.example site -addext subjectAltName=DNS:shop.example
    cat site.pem site.key | on host1 secret create certificate -
    printf %s "the volumes' password" | on host1 secret create backup_password -
    EDITION=first on host1 stack deploy --quiet --resolve-image never --compose-file "$here/cluster.yml" shop
    EDITION=second on host1 stack deploy --quiet --resolve-image never --compose-file "$here/cluster.yml" shop
    on host1 service run shop_report
    viewer=$(on host1 user create ann --role viewer | grep -om 1 'orchuser-[^ ]*')
    deployer=$(on host1 user create ci --role deployer --stack shop | grep -om 1 'orchuser-[^ ]*')
}

# The volumes move to host2. The snapshot gets one row, and the standby on host1 two.
fill_volumes() {
    local data=$hosts/host1/data/volumes/shop_data/_data
    seq 3000 | install -D -m 640 -o 999 -g 998 /dev/stdin "$data/base/table"
    ln "$data/base/table" "$data/hard"
    ln -s base/table "$data/soft"
    rejoin
    write_failover
    wait_until copies_are_recorded
    on host1 volume move shop_data host2
    append_row "backed up"
    on host1 volume backup shop_data
    append_row copied
    wait_until standby_has copied
    wait_until copies_are_recorded
}

write_cluster() {
    local host viewer deployer
    mkdir -p "$out/cluster"
    start_cluster
    deploy_stack
    fill_volumes
    write_books
    write_mounts
    write_address_records
    write_preview
    write_media
    wait_until note_usage
    write_deploys
    note_sources
    printf %s "$passphrase" | on host1 secret create swarm_password -
    on host1 swarm update --backup-to /run/backups/swarm --backup-password swarm_password
    on host1 swarm backup
    { on host1 route ca; cat site.pem; } >"$out/cluster/trusted.pem"
    {
        echo "viewer $viewer"
        echo "deployer $deployer"
        echo "snapshot $(on host1 volume inspect --format '{{.Owned.Volume.Status.Backup.Snapshot}}' shop_data)"
        echo "wireguard $(on host1 node inspect --format '{{.WireGuardAddr}},{{.Description.WireGuard.Current.PublicKey}}' host2)"
    } >>"$out/ids.txt"
    prepare_successor host1 host2
    for host in host1 host2; do lab exec "$host" -- cp -a /run/backups "$work"; done
    lab stop host1 host2
    append_row "not copied"
    for host in host1 host2; do archive "$hosts/$host/data" >"$out/cluster/$host.tar.gz"; done
    archive backups >"$out/cluster/backups.tar.gz"
}
