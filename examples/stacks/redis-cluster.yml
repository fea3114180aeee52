# Redis Cluster of three masters. Its members remember each other's addresses, so each slot keeps its own. A job joins them once.
#   examples/images/members/make redis
#   orch stack deploy -c examples/stacks/redis-cluster.yml cache
#   orch exec cache_redis.1 redis-cli cluster nodes
services:
  redis:
    image: demo-redis:latest
    command: [redis-server, --cluster-enabled, "yes", --appendonly, "yes", --appendfsync, always, --protected-mode, "no"]
    hostname: redis-{{.Task.Slot}}
    volumes: [member:/data]
    healthcheck: {test: [CMD, redis-cli, ping], start_period: 1m, start_interval: 1s}
    deploy:
      replicas: 3
    x-orch:
      addresses: stable
      readiness: {test: "redis-cli cluster info | awk '/^cluster_state/ {print; ok = /:ok/} END {exit !ok}'"}
  join:
    image: demo-redis:latest
    # The members' hostnames resolve although none is ready yet.
    command:
      - sh
      - -ec
      - |
        for n in 1 2 3; do
          until redis-cli -h redis-$$n ping; do sleep 1; done
          members="$$members $$(redis-cli -h redis-$$n client info | sed 's/.* laddr=\([^ ]*\).*/\1/')"
        done
        redis-cli -h redis-1 cluster info | grep -q 'cluster_slots_assigned:16384' || redis-cli --cluster create $$members --cluster-yes
    deploy:
      mode: replicated-job
volumes:
  member:
    name: "{{.Service.Name}}-{{.Task.Slot}}"
