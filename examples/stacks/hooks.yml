# Lifecycle hooks: a replica gets traffic when its page is written, and says goodbye in its log before it is stopped.
#   orch stack deploy -c examples/stacks/hooks.yml hooks
#   curl localhost:8089                          # on a node; in a lab: orch lab exec host1 -- curl localhost:8089
#   orch service update --force hooks_web
#   orch service logs hooks_web
services:
  web:
    image: busybox:latest
    init: true
    command: ["sh", "-c", "mkdir -p /www && exec httpd -f -p 80 -h /www"]
    ports: ["8089:80"]
    deploy:
      replicas: 2
    post_start:
      - command: ["sh", "-c", "until [ -d /www ]; do sleep 0.1; done; echo \"written by $$(hostname)\" >/www/index.html"]
    pre_stop:
      - command: ["sh", "-c", "echo \"goodbye from $$(hostname)\" >/proc/1/fd/1"]
