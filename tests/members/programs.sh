# shellcheck shell=bash
# Sourced by prove: for each program, its stack and how a client writes one number and lists those that are stored.
#   NAME_settings   sets the example's file, its service, the port of clients, and further keys of the service
#   NAME_prepare    runs after the first deploy
#   NAME_write      ADDRESS NUMBER; runs outside of the hosts, and succeeds if the write was acknowledged
#   NAME_list       prints the stored numbers; RabbitMQ prints each only once
#   NAME_count      prints the number of members that the program itself counts as working

# shellcheck disable=SC2034 # prove reads the variables
etcd_settings() {
    file=etcd.yml service=etcd port=2379
    keys='healthcheck: {test: [CMD, etcdctl, endpoint, health], interval: 10s, start_period: 1m, start_interval: 2s}'
}
etcd_prepare() { :; }
etcd_write() {
    curl -fs --noproxy '*' --max-time 3 -d "{\"key\": \"$(printf %s "$2" | base64)\"}" "http://$1:2379/v3/kv/put" | grep -q '"revision"'
}
etcd_list() { inside 1 etcdctl get --from-key --keys-only 0; }
etcd_count() { inside 1 etcdctl endpoint health --cluster 2>&1 | grep -c 'is healthy'; }

export COOKIE=proof PASSWORD=proof
# shellcheck disable=SC2034
rabbitmq_settings() { file=rabbitmq.yml service=rabbit port=15672 keys=''; }
rabbitmq_api() { # ADDRESS METHOD PATH BODY
    curl -fs --noproxy '*' --max-time 60 -u "app:$PASSWORD" -X "$2" -H 'Content-Type: application/json' -d "$4" "http://$1:15672/api/$3"
}
rabbitmq_prepare() {
    until_true outside rabbitmq_api "$(address host1)" PUT queues/%2F/proof '{"durable": true, "arguments": {"x-queue-type": "quorum"}}'
}
rabbitmq_write() {
    rabbitmq_api "$1" POST exchanges/%2F/amq.default/publish \
        "{\"properties\": {\"delivery_mode\": 2}, \"routing_key\": \"proof\", \"payload\": \"$2\", \"payload_encoding\": \"string\"}" |
        grep -q '"routed":true'
}
# The request removes the messages, also if its response comes too late. So each call takes only a few.
rabbitmq_list() {
    outside rabbitmq_api "$(address host1)" POST queues/%2F/proof/get '{"count": 50, "ackmode": "ack_requeue_false", "encoding": "auto"}' |
        jq -r '.[].payload'
}
rabbitmq_count() { inside 1 rabbitmqctl cluster_status --formatter json 2>/dev/null | grep '^{' | jq '.running_nodes | length'; }

# shellcheck disable=SC2034
redis_settings() { file=redis-cluster.yml service=redis port=6379 keys=''; }
redis_prepare() { :; }
# The published port leads to any member, and only one has the key. The others name it, so the client tries again.
redis_write() {
    local try
    for try in {1..12}; do
        printf 'SET %s %s\r\nQUIT\r\n' "$2" "$try" | curl -s --noproxy '*' --max-time 2 "telnet://$1:6379" | head -n 1 | grep -q '^+OK' && return
    done
    return 1
}
# shellcheck disable=SC2016 # the container's shell expands it
redis_list() { inside 1 sh -ec 'for n in 1 2 3; do redis-cli -h "redis-$n" keys "*"; done'; }
redis_count() { inside 1 redis-cli cluster nodes | grep -v fail | grep -c ' connected'; }
