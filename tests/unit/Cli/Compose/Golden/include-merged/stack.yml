include: [db/db.yml]
services:
  db:
    environment: [B=own]
  removed: !reset
  copy: {extends: db}
  tool: {image: tool:1, profiles: [tools], env_file: missing.env, secrets: [missing]}
secrets:
  missing: {file: missing.txt}
---
services:
  db:
    logging: {driver: syslog}
    extra_hosts: {one: [10.0.0.1, "::1"], two: "10.0.0.2,10.0.0.3"}
    ports: ["80:80", {published: 80, target: 80, mode: host}]
