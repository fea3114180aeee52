x-orch: {on_failure: rollback}
x-app: &app
  image: shop:8
  restart: always
  volumes: [uploads:/uploads]
  deploy: {replicas: 3, update_config: {order: start-first}}
services:
  web: *app
  migrate:
    <<: *app
    command: [./manage, migrate]
    x-orch: {run: before-deploy}
  db:
    image: postgres:17
    volumes: [data:/var/lib/postgresql/data]
volumes:
  data:
  uploads:
