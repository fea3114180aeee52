version: "3.8"
services:
  db:
    image: demo-postgres:15
    restart: always
    environment: {HBA_FILE: /etc/pg_hba.conf}
    secrets: [db-password]
    volumes: ["data:/var/lib/postgresql", "./pg_hba.conf:/etc/pg_hba.conf:ro"]
    deploy: {placement: {constraints: [node.hostname==host2]}}
  web:
    image: demo-postgres:15
    command: httpd -f -p 8080 -h /www
    restart: unless-stopped
    init: true
    stop_signal: SIGTERM
    healthcheck: {disable: true}
    ports: ["8090:8080"]
    secrets: [db-password]
    volumes: ["./order:/www/cgi-bin/order:ro"]
    deploy: {placement: {constraints: [node.hostname==host2]}}
volumes:
  data:
secrets:
  db-password: {file: ./password}
