# Tasks that return to a node after its maintenance. It needs three nodes, such as those of "orch lab up 3".
#   orch node update --availability drain host3
#   orch stack deploy -c examples/stacks/rebalance.yml site
#   orch node update --availability active host3     # host3 stays empty: running tasks do not move by themselves
#   orch rebalance                                   # shows the moves and asks; web moves, and notes stays
#   orch rebalance --with-data                       # a task of notes moves too, with its volume
#   orch what-if --lose host3                        # the consequences of a failure of host3; changes nothing
# With "orch swarm update --rebalance auto", the tasks of web move a minute after a node has joined or returned.
services:
  web:
    image: busybox:latest
    init: true
    command: ["sh", "-c", "hostname >/tmp/index.html; exec httpd -f -h /tmp"]
    ports: ["8091:80"]
    deploy: {replicas: 6}
  notes:
    image: busybox:latest
    init: true
    command: ["sh", "-c", "echo \"found $$(cat /data/lines 2>/dev/null | wc -l) lines\"; while date >>/data/lines; do sleep 1; done"]
    volumes: [notes:/data]
    deploy: {replicas: 3}
volumes:
  notes:
    name: notes-{{.Task.Slot}}
    x-orch: {data: follow}
