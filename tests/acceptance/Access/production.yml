# Every service is a web server. The API also asks its database again and again, from its first instant.
x-server: &server {image: "busybox:latest", init: true, command: [httpd, -f, -h, /etc], networks: [back]}
services:
  db:
    <<: *server
    command: [httpd, -f, -h, /etc, -p, "5432"]
    networks: [back, watch]
    ports: [{target: 5432, published: 15432, x-orch: {allow: ["${OFFICE}"]}}]
    deploy: {replicas: 2}
    x-orch: {allow: [api, monitoring_prometheus]}
  api:
    <<: *server
    command:
      - sh
      - -c
      - httpd -h /etc; while :; do timeout ${PATIENCE} wget -qO /dev/null db:5432/hostname && echo answered || echo failed; sleep ${PAUSE}; done
    networks: [back, watch]
    deploy: {replicas: 2}
    x-orch: {allow: [monitoring_prometheus], routes: [{host: api.shop.test, port: 80, tls: false}]}
  web:
    <<: *server
    ports: ["8080:80"]
  cache:
    <<: *server
    command: [httpd, -f, -h, /etc, -p, "6379"]
    ports: ["6379:6379"]
  mail:
    <<: *server
    ports: ["8025:80"]
    x-orch: {allow: ["pr-*"]}
  metrics:
    <<: *server
    ports: [{target: 80, published: 9100, mode: host, x-orch: {allow: ["${LAN}"]}}]
    deploy: {mode: global}
networks:
  back: {enable_ipv6: true}
  watch: {external: true}
