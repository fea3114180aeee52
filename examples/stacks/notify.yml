# A message when something fails: a receiver that prints each webhook, and a service that cannot run.
#   orch stack deploy -d -c examples/stacks/notify.yml notify
#   orch swarm update --notify slack=http://127.0.0.1:8090/cgi-bin/hook --notify-after 5s
#   orch service logs -f notify_receiver         # Critical: service notify_broken is down
#   orch service update --args 'sleep 1d' notify_broken                       # Resolved
services:
  receiver:
    image: busybox:latest
    init: true
    command: ["httpd", "-f", "-p", "80", "-h", "/www"]
    ports: ["8090:80"]
    configs:
      - {source: hook, target: /www/cgi-bin/hook, mode: 0555}
  broken:
    image: busybox:latest
    init: true
    command: ["false"]
configs:
  hook:
    content: |
      #!/bin/sh
      echo "$$(head -c "$$CONTENT_LENGTH")" >&2
      printf 'Content-Type: text/plain\r\n\r\nok\n'
