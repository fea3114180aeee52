# shellcheck shell=bash
# Sourced by prove: Pebble beside the lab's hosts, and the part "certificates".
authority=192.168.200.1

# Certificates last two minutes, so the first one is renewed after one. Each order is validated again, after a delay of up to 8 s.
start_pebble() { # ADDRESS-OF-ALL-NAMES
    openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 1 -subj /CN=pebble -addext "subjectAltName=IP:$authority" \
        -keyout "${work:?}/pebble.key" -out "$work/pebble.pem" 2>>"${work:?}/errors"
    jq -n --arg at "$authority" --arg work "$work" '{pebble: {
        listenAddress: "\($at):14000", managementListenAddress: "\($at):15000", httpPort: 80, certificateValidityPeriod: 120,
        certificate: "\($work)/pebble.pem", privateKey: "\($work)/pebble.key"}}' >"$work/pebble.json"
    outside pebble-challtestsrv -dns01 127.0.0.1:8053 -management 127.0.0.1:8055 -http01= -https01= -tlsalpn01= -defaultIPv6= \
        -defaultIPv4 "$1" >"$work/dns.log" 2>&1 &
    outside env PEBBLE_AUTHZREUSE=0 PEBBLE_VA_SLEEPTIME=8 pebble -config "$work/pebble.json" -dnsserver 127.0.0.1:8053 >"$work/pebble.log" 2>&1 &
    until_true outside curl -fsS --cacert "$work/pebble.pem" -o "$work/root.pem" "https://$authority:15000/roots/0"
}

orders() { grep -c 'Added order' "$work/pebble.log"; }
has_orders() { [ "$(orders)" -ge "$1" ]; }

# Prints the body, and the serial number of the verified certificate.
fetch() { # HOST
    outside curl -fsS --max-time 5 --cacert "$work/root.pem" --resolve "shop.example:443:$(address "$1")" -w '%{certs}' https://shop.example/ \
        | sed -n '1p; /^Serial Number:/{p;q}' | paste -sd ' '
}
has_other_certificate() { local now; now=$(fetch "$1") && [[ $now = hello* && $now != "$2" ]]; } # HOST FORMER

part_certificates() {
    local host first former began
    former=$(leader)
    start_pebble "$(address "$(printf '%s\n' "${hosts[@]:?}" | grep -vx -m 1 "$former")")"
    orch swarm update --acme-directory "https://$authority:14000/dir" --acme-ca "$work/pebble.pem" >/dev/null
    cat >"$work/stack.yml" <<END
services:
  web:
    image: busybox:latest
    init: true
    command: [sh, -c, "mkdir /www; echo hello >/www/index.html; exec httpd -f -h /www"]
    deploy: {replicas: 3}
    x-orch: {routes: [shop.example]}
END
    began=$SECONDS
    orch stack deploy -c "$work/stack.yml" shop
    for host in "${hosts[@]}"; do
        until_true has_other_certificate "$host" ""
        first=$(fetch "$host")
        echo "$host after $((SECONDS - began)) s: $first"
    done
    orch route ls

    until_true has_orders 2
    away=$former
    lab cut "$former" >/dev/null
    echo "the renewal has begun, and the leader $away is cut off"
    for host in "${hosts[@]}"; do [ "$host" = "$former" ] || until_true has_other_certificate "$host" "$first"; done
    lab heal >/dev/null
    away=none
    until_true has_other_certificate "$former" "$first"
    for host in "${hosts[@]}"; do echo "$host: $(fetch "$host")"; done
    echo "Pebble has seen $(orders) orders for 2 certificates"
    [ "$(orders)" = 2 ]
}
