# The stack of previews.sh. Only the worker has the repository from which its volume is filled.
services:
  db:
    image: fixture:1
    command: [/bin/busybox, httpd, -f, -h, /data]
    stop_signal: SIGKILL
    volumes: ["/bin/busybox:/bin/busybox:ro", "data:/data"]
    deploy:
      placement: { constraints: [node.role==worker] }
      restart_policy: { delay: 1s }
      update_config: { monitor: 1s }
    x-orch:
      routes: [{ host: db.test, port: 80 }]
volumes:
  data:
