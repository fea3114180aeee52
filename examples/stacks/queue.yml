# Workers that run only while a queue has jobs, with one replica for every three waiting jobs. See docs/guide/scale-out.md.
#   orch stack deploy -c examples/stacks/queue.yml queue
#   orch service ls                                         # 0/0 workers after 10 seconds without a job
#   orch exec queue_redis redis-cli -r 50 lpush jobs 5      # 50 jobs of 5 seconds each
#   orch service ps queue_worker                            # the count, and its reason
#   orch exec queue_redis redis-cli llen done               # 50 in the end
services:
  redis:
    image: redis:latest
  worker:
    image: redis:latest
    # After the stop signal a worker takes no further job, and has the grace period to finish the one that it has.
    command:
      - sh
      - -c
      - |
        trap 'stop=1' TERM
        while [ -z "$$stop" ]; do
          reply=$$(redis-cli -h redis brpop jobs 1) || sleep 1
          set -- $$reply
          [ "$$1" = jobs ] && sleep "$$2" && redis-cli -h redis lpush done "$$2"
        done
        exit 0
    stop_grace_period: 2m
    x-orch:
      autoscale:
        min: 0
        max: 10
        cooldown: 10s
        metric: {service: redis, command: [redis-cli, llen, jobs], target: 3}
