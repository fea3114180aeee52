# The docker client deploys this file too, so it has only keys that both clients accept.
x-pushed: &pushed
  image: host1:5000/shop/app:1
  init: true
services:
  web:
    <<: *pushed
    command: [/web]
    environment: { VERSION: "${WEB}" }
    secrets: [key]
    deploy:
      update_config: { order: start-first, parallelism: 0, failure_action: rollback, monitor: 2s }
      rollback_config: { order: start-first, parallelism: 0, monitor: 1s }
    x-orch:
      routes: [{ host: shop.test, port: 80 }]
      autoscale: { min: 3, max: 5, requests: 3/s, cooldown: 10s }
      canary: { replicas: 1, for: 2s, weight: 20% }
  idle:
    <<: *pushed
    command: [/web]
    secrets: [key]
    x-orch:
      routes: [{ host: idle.test, port: 80 }]
      autoscale: { min: 0, max: 1, cooldown: 10s }
  store:
    # No registry has this image.
    image: shop_store:latest
    build: { context: image, args: { BUILD: "${STORE}" } }
    init: true
    command: [/store]
    volumes: ["data:/data", "log:/log", "${FOLDER}/witness:/witness"]
    deploy:
      update_config: { monitor: 1s }
      restart_policy: { delay: 1s }
    x-orch:
      routes: [{ host: store.test, port: 80 }]
  report:
    <<: *pushed
    command: [sh, -c, "date +%s >>/witness/jobs"]
    volumes: ["${FOLDER}/witness:/witness"]
    deploy: { mode: replicated-job, restart_policy: { condition: none } }
    x-orch: { schedule: { cron: "* * * * *", history: 3 } }
volumes:
  # The intervals differ, so that separate copies would not be of one instant by chance.
  data:
    x-orch:
      copies: ${COPIES}
      every: 2s
      backup: { to: "${FOLDER}/backups", schedule: "*/10 * * * *", keep: { last: 3 }, password: backup_password, before: "true" }
  log:
    x-orch:
      copies: ${COPIES}
      every: 3300ms
secrets:
  key: { file: ./key }
  backup_password: { external: true }
