# "web" is updated and scaled on all nodes. "steady" stays off host3, which is cut off. "client" lends its network namespace to the test.
x-server: &server
  image: busybox:latest
  init: true
  command: [sh, -c, "echo secret-response $$NODE >/tmp/index.html; head -c 300000 /dev/zero >/tmp/large; echo up; exec httpd -f -h /tmp"]
  environment: {NODE: "{{.Node.Hostname}}"}

services:
  web:
    <<: *server
    ports: ["8081:80"]
    x-orch: {routes: ["http://web.test"]}
    deploy: {replicas: 3}
  steady:
    <<: *server
    ports: ["8082:80"]
    x-orch: {routes: ["http://steady.test"]}
    deploy:
      replicas: 2
      placement: {constraints: [node.hostname != host3]}
  client:
    <<: *server
    deploy: {mode: global}
  notes:
    image: busybox:latest
    init: true
    command: [sh, -c, "echo $$NODE >>/data/nodes; echo was on $$(cat /data/nodes); exec sleep 1d"]
    environment: {NODE: "{{.Node.Hostname}}"}
    volumes: [notes:/data]
    deploy:
      placement: {constraints: [node.hostname == host1]}

networks:
  default:
    enable_ipv6: ${IPV6:-false}

volumes:
  notes:
    x-orch: {data: follow}
