# The part of make-fixtures that writes the routes' address records, and notes what the history of usage has.
# shellcheck shell=bash disable=SC2154 # the variables of make-fixtures

name_server=192.168.200.1
update_key=$(printf %s "the key of the fixture's updates" | base64)
records_are_kept() { { on host1 what-if --lose host2 || true; } | grep 'would leave the DNS records of books.test, db.test, shop.example'; }

# Knot runs on the lab's switch, and ends with the lab.
start_name_server() {
    mkdir knot
    printf '%s\n' '@ 30 SOA ns admin 1 60 60 600 1' '@ 30 NS ns' "ns 30 A $name_server" | tee knot/test.zone >knot/example.zone
    cat >knot/knot.conf <<END
server:
  listen: $name_server@53
  rundir: $work/knot
database:
  storage: $work/knot
key:
  - id: orch
    algorithm: hmac-sha256
    secret: $update_key
acl:
  - id: updates
    key: orch
    action: update
template:
  - id: default
    storage: $work/knot
    acl: updates
zone:
  - domain: test
  - domain: example
END
    lab exec switch -- "${in_2020[@]}" knotd --daemonize --config "$work/knot/knot.conf"
}

write_address_records() {
    start_name_server
    printf '%s\n' "RFC2136_NAMESERVER=$name_server" RFC2136_TSIG_KEY=orch "RFC2136_TSIG_SECRET=$update_key" "DNS_RESOLVERS=$name_server" |
        on host1 secret create dns_login -
    # A provider needs a CA. No route asks it: their names are private.
    on host1 swarm update --acme-directory https://localhost:1/directory --acme-dns rfc2136 --acme-dns-env dns_login --dns-records on
    wait_until records_are_kept
}

# Only a node's own route reads further back than a week. The period ends before the minute that may still be written.
note_usage() {
    local service marked from minutes query
    service=$(on host1 service inspect --format '{{.ID}}' shop_web)
    marked=$(on host1 service inspect --format '{{.ID}}' books_ledger)
    from=$(date -ud 2020-01-01 +%s)
    minutes=$((($("${in_2020[@]}" date +%s) - from - 10) / 60))
    query="/orch/usage/history/node?from=$from&step=60&count=$minutes&key=host&key=usage%20$service&marks=$marked"
    curl -fsS --unix-socket "$hosts/host1/orch.sock" --output "$out/cluster/usage.json" "http://orch$query" || return
    jq --exit-status '(.Marks | length > 0) and all(.Subjects[]; any(.Series.MemoryBytes[]; . > 0))' "$out/cluster/usage.json" || return
    echo "usage $query" >>"$out/ids.txt"
}
