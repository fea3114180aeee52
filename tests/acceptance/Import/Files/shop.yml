# Host-mode ports and dnsrr work also on a kernel without IPVS. Only its volume says on which host the database has to start.
version: "3.8"
services:
  db:
    image: demo-postgres:15
    environment: {HBA_FILE: /etc/pg_hba.conf, A: "1", A1: "2"}
    secrets: [{source: db-password, uid: "70"}]
    configs: [{source: hba, target: /etc/pg_hba.conf}]
    volumes: ["data:/var/lib/postgresql"]
    deploy: {endpoint_mode: dnsrr, placement: {constraints: [node.role == worker]}, update_config: {parallelism: 1}}
  web:
    image: demo-postgres:15
    command: httpd -f -p 8080 -h /www
    init: true
    stop_signal: SIGTERM
    healthcheck: {disable: true}
    ports: [{target: 8080, published: 8080, mode: host}]
    secrets: [db-password]
    configs: [{source: order, target: /www/cgi-bin/order, mode: 0555}]
    deploy: {endpoint_mode: dnsrr, placement: {constraints: [node.labels.tier == front]}}
volumes:
  data:
secrets:
  db-password: {file: ./password}
configs:
  hba: {file: ./pg_hba.conf}
  order: {file: ./order}
