services:
  app:
    image: x
    volumes: ["html:/html", "logs:/logs:rw,nocopy", {type: volume, source: keys, target: /keys}, {type: tmpfs, target: /tmp}]
  web:
    image: y
    volumes_from: ["app:ro"]
    volumes: ["own:/logs"]
  cron:
    image: x
    volumes_from: [web]
    depends_on: {web: {condition: service_healthy}}
volumes: {html: , logs: , keys: , own: }
