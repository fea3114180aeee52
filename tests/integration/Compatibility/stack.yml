# The stack in the fixtures. The image has no programs: the host's busybox is mounted, which keeps the fixtures small.
services:
  web:
    image: fixture:1
    command: [/bin/busybox, httpd, -f, -h, /pages]
    environment:
      GREETING: hello
    ports: ["8080:80"]
    networks: [back]
    secrets: [password]
    configs: [{ source: settings, target: /etc/settings }]
    volumes: ["/bin/busybox:/bin/busybox:ro", "pages:/pages:ro"]
    stop_signal: SIGKILL
    deploy:
      replicas: 2
      labels: { tier: front }
      placement: { constraints: [node.labels.disk==ssd] }
      resources: { limits: { memory: 64M } }
      update_config: { parallelism: 2, delay: 3s, order: start-first }
  agent:
    image: fixture:1
    command: [/bin/busybox, sleep, "1000000"]
    networks: [back]
    volumes: ["/bin/busybox:/bin/busybox:ro"]
    stop_signal: SIGKILL
    deploy: { mode: global }
networks:
  back:
    ipam: { config: [{ subnet: 10.77.0.0/24 }] }
volumes:
  pages: { external: true }
secrets:
  password: { external: true }
configs:
  settings: { external: true }
