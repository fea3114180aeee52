# Each service uses its image as Compose files use the well-known image of that name.
services:
  postgres:
    image: postgres
    environment: {POSTGRES_USER: shop, POSTGRES_DB: orders, POSTGRES_PASSWORD_FILE: /run/secrets/password}
    secrets: [password]
    volumes: [postgres:/var/lib/postgresql/data, ./initdb:/docker-entrypoint-initdb.d:ro]
    healthcheck: {test: [CMD, pg_isready, -h, 127.0.0.1], start_period: 5m, start_interval: 1s}
  mariadb:
    image: mariadb
    environment: {MYSQL_DATABASE: wordpress, MARIADB_USER: wp, MARIADB_PASSWORD: "it's secret", MARIADB_ROOT_PASSWORD: root}
    volumes: [mariadb:/var/lib/mysql, ./initdb:/docker-entrypoint-initdb.d:ro]
    healthcheck: {test: [CMD, healthcheck.sh, --connect, --innodb_initialized], start_period: 5m, start_interval: 1s}
  redis:
    image: redis
    command: [--maxmemory, 64mb]
    volumes: [redis:/data]
  nginx:
    image: nginx
    environment: {GREETING: hello}
    ports: ["8081:80"]
    volumes: [nginx:/usr/share/nginx/html, ./templates:/etc/nginx/templates:ro]
  wordpress:
    image: wordpress
    environment: {WORDPRESS_DB_HOST: mariadb, WORDPRESS_DB_USER: wp, WORDPRESS_DB_PASSWORD_FILE: /run/secrets/password}
    secrets: [password]
    ports: ["8080:80"]
    volumes: [wordpress:/var/www/html]
  python:
    image: python
    command: [python, -m, http.server, -d, /data]
    init: true
    ports: ["8082:8000"]
    secrets: [password]
    volumes: [python:/data]
volumes: {postgres: {}, mariadb: {}, redis: {}, nginx: {}, wordpress: {}, python: {}}
secrets:
  password: {file: password}
