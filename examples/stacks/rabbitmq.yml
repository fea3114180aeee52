# RabbitMQ as one service of three members. Queues of the type "quorum" survive the loss of one.
#   examples/images/members/make rabbitmq
#   COOKIE=$(openssl rand -hex 16) PASSWORD=… orch stack deploy -c examples/stacks/rabbitmq.yml mq      # keep both for later deploys
#   orch exec mq_rabbit.1 rabbitmqctl cluster_status
services:
  rabbit:
    image: demo-rabbitmq:latest
    command: [rabbitmq-server]
    hostname: rabbit-{{.Task.Slot}}
    environment:
      RABBITMQ_ERLANG_COOKIE: ${COOKIE:?the secret that the members share}
      RABBITMQ_DEFAULT_USER: app
      RABBITMQ_DEFAULT_PASS: ${PASSWORD:?the password of the user app}
      RABBITMQ_MNESIA_BASE: /data/mnesia
      RABBITMQ_LOG_BASE: /tmp
      RABBITMQ_LOGS: "-"
      RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS: +sbwt none +sbwtdcpu none +sbwtdio none
    configs:
      - {source: settings, target: /etc/rabbitmq/rabbitmq.conf}
      - {source: plugins, target: /etc/rabbitmq/enabled_plugins}
    volumes: [member:/data]
    stop_grace_period: 60s
    # The process responds, also while it waits for its peers.
    healthcheck: {test: [CMD, rabbitmq-diagnostics, -q, ping], start_period: 3m}
    deploy:
      replicas: 3
    x-orch:
      # It has reached its peers and accepts clients. Each run starts an Erlang VM, so the intervals are long.
      readiness:
        test: [CMD, rabbitmq-diagnostics, -q, check_port_connectivity]
        interval: 20s
        timeout: 30s
        start_period: 3m
        start_interval: 5s
configs:
  settings:
    content: |
      cluster_formation.peer_discovery_backend = classic_config
      cluster_formation.classic_config.nodes.1 = rabbit@rabbit-1
      cluster_formation.classic_config.nodes.2 = rabbit@rabbit-2
      cluster_formation.classic_config.nodes.3 = rabbit@rabbit-3
      cluster_partition_handling = pause_minority
  plugins:
    content: |
      [rabbitmq_management].
volumes:
  member:
    name: "{{.Service.Name}}-{{.Task.Slot}}"
