# On a kernel without IPVS, only orch serves the port of mesh.
version: "3.8"
services:
  web:
    image: site:1
    command: httpd -f -p 80 -h /www
    init: true
    ports: [{target: 80, published: 8081, mode: host}]
    configs: [{source: page, target: /www/index.html}]
    volumes: ["cache:/cache"]
    networks: [shared]
    deploy: {mode: global, endpoint_mode: dnsrr}
  mesh:
    image: site:1
    command: httpd -f -p 80 -h /www
    init: true
    ports: ["8082:80"]
    configs: [{source: page, target: /www/index.html}]
  store:
    image: site:1
    command: [sh, -c, "echo start >>/files/starts-$$SLOT; exec sleep 1d"]
    environment: {SLOT: "{{.Task.Slot}}"}
    init: true
    volumes: ["files:/files"]
    deploy: {replicas: 2, endpoint_mode: dnsrr}
volumes:
  cache:
  files: {name: "blog_files-{{.Task.Slot}}"}
networks:
  shared: {external: true}
configs:
  page: {file: ./index.html}
