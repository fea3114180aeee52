services:
  db:
    image: postgres:17
    volumes: [a:/a, b:/b, c:/c]
  web:
    image: nginx:1
volumes:
  a:
    x-orch:
      backup: {to: /backups, password: password, dump: {service: web, command: date}, verify: sometimes}
  b:
    x-orch:
      backup: {to: /backups, password: password, before: {service: db}, dump: {service: dv, command: []}}
  c:
    x-orch:
      backup: {to: /backups, password: password, dump: {command: date, user: root}, keep: {requested: 0}}
secrets:
  password: {external: true}
