# One task on each guest, so each node answers for one port itself and passes the other one on.
x-task: &task
  image: web:1
  command: [busybox, httpd, -f, -p, "80", -h, /www]
  networks: [back]
  stop_grace_period: 0s

services:
  west:
    <<: *task
    ports: ["8012:80"]
    volumes:
      - /usr:/usr:ro # for curl
      - /var/run/docker.sock:/var/run/docker.sock
    deploy:
      placement: { constraints: [node.hostname == debian12] }
  east:
    <<: *task
    ports: ["8013:80"]
    volumes: [data:/data]
    deploy:
      placement: { constraints: [node.hostname == debian13] }

networks:
  back:
    driver_opts: { encrypted: "" }

volumes:
  data:
